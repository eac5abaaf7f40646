<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE plist PUBLIC "-//Apple//DTD PLIST 1.0//EN" "http://www.apple.com/DTDs/PropertyList-1.0.dtd">
{%- macro payload(kind) %}
  <key>PayloadType</key><string>{{ kind }}</string>
  <key>PayloadVersion</key><integer>1</integer>
  <key>PayloadIdentifier</key><string>holdfast.{{ uuid(kind) }}</string>
  <key>PayloadUUID</key><string>{{ uuid(kind) }}</string>
{%- endmacro %}
{%- macro server(direction, at) %}
  <key>{{ direction }}MailServerHostName</key><string>{{ at.host }}</string>
  <key>{{ direction }}MailServerPortNumber</key><integer>{{ at.port }}</integer>
  <key>{{ direction }}MailServerUseSSL</key><true/>
  <key>{{ direction }}MailServerAuthentication</key><string>EmailAuthPassword</string>
  <key>{{ direction }}MailServerUsername</key><string>{{ address }}</string>
{%- endmacro %}
<plist version="1.0">
<dict>
  {{- payload("Configuration") }}
  <key>PayloadDisplayName</key><string>Mail for {{ address }}</string>
  <key>PayloadOrganization</key><string>{{ name }}</string>
  <key>PayloadContent</key>
  <array>
  {%- if let Some(authority) = authority %}
  <dict>
  {{- payload("com.apple.security.root") }}
  <key>PayloadDisplayName</key><string>CA of {{ name }}</string>
  <key>PayloadContent</key><data>{{ authority }}</data>
  </dict>
  {%- endif %}
  <dict>
  {{- payload("com.apple.mail.managed") }}
  <key>PayloadDisplayName</key><string>{{ address }}</string>
  <key>EmailAccountDescription</key><string>{{ address }}</string>
  <key>EmailAccountType</key><string>{% if incoming.protocol() == "imap" %}EmailTypeIMAP{% else %}EmailTypePOP{% endif %}</string>
  <key>EmailAddress</key><string>{{ address }}</string>
  {{- server("Incoming", incoming) }}
  {{- server("Outgoing", outgoing) }}
  <key>OutgoingPasswordSameAsIncomingPassword</key><true/>
  </dict>
  {%- if let Some(contacts) = contacts %}
  <dict>
  {{- payload("com.apple.carddav.account") }}
  <key>PayloadDisplayName</key><string>Contacts of {{ address }}</string>
  <key>CardDAVAccountDescription</key><string>{{ address }}</string>
  <key>CardDAVHostName</key><string>{{ contacts.host }}</string>
  <key>CardDAVPort</key><integer>{{ contacts.port }}</integer>
  <key>CardDAVUseSSL</key><true/>
  <key>CardDAVUsername</key><string>{{ address }}</string>
  </dict>
  {%- endif %}
  {%- if let Some(calendars) = calendars %}
  <dict>
  {{- payload("com.apple.caldav.account") }}
  <key>PayloadDisplayName</key><string>Calendars of {{ address }}</string>
  <key>CalDAVAccountDescription</key><string>{{ address }}</string>
  <key>CalDAVHostName</key><string>{{ calendars.host }}</string>
  <key>CalDAVPort</key><integer>{{ calendars.port }}</integer>
  <key>CalDAVUseSSL</key><true/>
  <key>CalDAVUsername</key><string>{{ address }}</string>
  </dict>
  {%- endif %}
  </array>
</dict>
</plist>
