<?xml version="1.0" encoding="UTF-8"?>
<clientConfig version="1.1">
  <emailProvider id="{{ domain }}">
    <domain>{{ domain }}</domain>
    <displayName>{{ domain }}</displayName>
    <displayShortName>{{ domain }}</displayShortName>
    {%- for server in servers %}
    <{{ server.direction() }}Server type="{{ server.protocol() }}">
      <hostname>{{ server.host }}</hostname>
      <port>{{ server.port }}</port>
      <socketType>{% if server.is_tls %}SSL{% else %}STARTTLS{% endif %}</socketType>
      <username>%EMAILADDRESS%</username>
      <authentication>password-cleartext</authentication>
    </{{ server.direction() }}Server>
    {%- endfor %}
  </emailProvider>
  {%- if let Some(contacts) = contacts %}
  <addressBook type="carddav">
    <username>%EMAILADDRESS%</username>
    <authentication>http-basic</authentication>
    <serverURL>{{ contacts.url }}</serverURL>
  </addressBook>
  {%- endif %}
  {%- if let Some(calendars) = calendars %}
  <calendar type="caldav">
    <username>%EMAILADDRESS%</username>
    <authentication>http-basic</authentication>
    <serverURL>{{ calendars.url }}</serverURL>
  </calendar>
  {%- endif %}
</clientConfig>
