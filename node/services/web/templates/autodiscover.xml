<?xml version="1.0" encoding="utf-8"?>
<Autodiscover xmlns="http://schemas.microsoft.com/exchange/autodiscover/responseschema/2006">
{%- match outcome %}
{%- when Ok(login) %}
  <Response xmlns="http://schemas.microsoft.com/exchange/autodiscover/outlook/responseschema/2006a">
    <Account>
      <AccountType>email</AccountType>
      <Action>settings</Action>
      {%- for server in servers %}
      <Protocol>
        <Type>{{ server.protocol().to_uppercase() }}</Type>
        <Server>{{ server.host }}</Server>
        <Port>{{ server.port }}</Port>
        <LoginName>{{ login }}</LoginName>
        <DomainRequired>off</DomainRequired>
        <SPA>off</SPA>
        <SSL>on</SSL>
        <Encryption>{% if server.is_tls %}SSL{% else %}TLS{% endif %}</Encryption>
        <AuthRequired>on</AuthRequired>
        {%- if server.is_outgoing() %}
        <UsePOPAuth>on</UsePOPAuth>
        {%- endif %}
      </Protocol>
      {%- endfor %}
    </Account>
  </Response>
{%- when Err((code, text)) %}
  <Response>
    <Error Time="00:00:00" Id="0">
      <ErrorCode>{{ code }}</ErrorCode>
      <Message>{{ text }}</Message>
      <DebugData/>
    </Error>
  </Response>
{%- endmatch %}
</Autodiscover>
