using Hhs.Actors.Journal.Postgres;
using Hhs.Actors.Node;
using Npgsql;

namespace Hhs.Sql.Tests;

/// <summary>Addresses of PostgreSQL, for tables and for the store. Nothing is connected to.</summary>
public sealed class AddressTests
{
    [Theory]
    [InlineData("sslmode=verify-full", "SSL Mode=VerifyFull")]
    [InlineData("sslmode=verify-ca&sslrootcert=/etc/ca.pem", "SSL Mode=VerifyCA;Root Certificate=/etc/ca.pem")]
    [InlineData("sslmode=require&sslrootcert=/etc/ca.pem", "SSL Mode=VerifyCA;Root Certificate=/etc/ca.pem")]
    [InlineData("sslrootcert=system", "SSL Mode=VerifyFull")]
    [InlineData("sslmode=require&channel_binding=require", "SSL Mode=Require;Channel Binding=Require")]
    [InlineData("sslmode=verify-full&ssl=true", "SSL Mode=VerifyFull")]
    [InlineData("ssl=true", "SSL Mode=Require")]
    [InlineData("sslcert=/etc/me.crt&sslkey=/etc/me.key&sslpassword=x", "SSL Certificate=/etc/me.crt;SSL Key=/etc/me.key;SSL Password=x")]
    [InlineData("sslnegotiation=direct&gssencmode=disable&krbsrvname=pg", "SSL Negotiation=Direct;GSS Encryption Mode=Disable;Kerberos Service Name=pg")]
    [InlineData("require_auth=scram-sha-256", "Require Auth=ScramSHA256")]
    [InlineData("connect_timeout=7&application_name=my%20shop", "Timeout=7;Application Name=my shop")]
    [InlineData("connect_timeout=5000&fallback_application_name=shop", "Timeout=1024;Application Name=shop")]
    [InlineData("options=-c%20search_path%3Dshop&passfile=/etc/pgpass", "Options=\"-c search_path=shop\";Passfile=/etc/pgpass")]
    [InlineData("keepalives=1&keepalives_idle=30&keepalives_interval=5&keepalives_count=3", "TCP Keepalive=true;TCP Keepalive Time=30;TCP Keepalive Interval=5")]
    [InlineData("user=me@corp&port=6432&client_encoding=UTF8&target_session_attrs=read-write", "Username=me@corp;Port=6432")]
    [InlineData("SslMode=VerifyFull&Command%20Timeout=9", "SSL Mode=VerifyFull;Command Timeout=9")]
    public void URL_options_of_libpq_are_converted_to_Npgsql_settings(string options, string npgsql) =>
        Same($"Host=db.example;Database=shop;{npgsql}", $"postgresql://db.example/shop?{options}");

    [Theory]
    [InlineData("postgres://me:Sec^ret{7}@db.example:6432/shop", "Host=db.example;Port=6432;Database=shop;Username=me;Password=Sec^ret{7}")]
    [InlineData("postgresql://me:a@b#c?d:e%2F@db.example/shop", "Host=db.example;Database=shop;Username=me;Password=a@b#c?d:e/")]
    [InlineData("postgresql://db.example?user=me@corp", "Host=db.example;Username=me@corp")]
    [InlineData("postgresql://[::1]:6432/my%20shop", "Host=::1;Port=6432;Database=my shop")]
    [InlineData("postgresql:///shop?host=/run/postgresql", "Host=/run/postgresql;Database=shop")]
    [InlineData("postgresql://a.example:1,b.example/shop", "Host=a.example:1,b.example;Database=shop;Target Session Attributes=primary")]
    public void PostgreSQL_addresses_are_read_as_libpq_reads_them(string address, string npgsql) => Same(npgsql, address);

    [Theory]
    [InlineData("postgresql://me:Sec^ret{7}@db.example/shop?sslmode=verify-full")]
    [InlineData("host=db.example dbname=shop user=me password='Sec ret;7' sslmode=verify-full connect_timeout=3")]
    [InlineData("Host=db.example;Database=shop;Username=me;Password=Secret;sslmode=verify-full;connect_timeout=3")]
    [InlineData("Host=db.example;Database=shop;User ID=me;Password=Secret;SSL Mode=VerifyFull")]
    public void The_store_settings_accept_URL_libpq_and_Npgsql_connection_strings(string address) =>
        Assert.Equal("postgresql://db.example:5432/shop, schema hhs", new PostgresSettings { ConnectionString = address }.ToString());

    [Theory]
    [InlineData("postgresql://me:Sec^ret{7}@db.example/shop", "postgresql://me@db.example/shop")]
    [InlineData("postgresql://me:Sec@r?et@db.example/shop?sslmode=require", "postgresql://me@db.example/shop?sslmode=require")]
    [InlineData("postgresql://db.example/shop?password=Secret&user=me&ssl%70assword=Secret", "postgresql://db.example/shop?user=me")]
    [InlineData("postgresql://db.example/shop?Pwd=Secret", "postgresql://db.example/shop")]
    [InlineData("postgresql://db.example/shop?passfile=/etc/pgpass", "postgresql://db.example/shop?passfile=/etc/pgpass")]
    [InlineData("my files/host=a.db", "my files/host=a.db")]
    public void A_PostgreSQL_address_is_shown_without_its_passwords(string address, string shown)
    {
        Assert.Equal(shown, PostgresAddress.Redact(address));
        Assert.Equal($"no object '{shown}'. See the help", PostgresAddress.RedactIn($"no object '{address}'. See the help"));
    }

    [Theory]
    [InlineData("postgresql://me:Sec/ret@127.0.0.1/shop", "%2F")]
    [InlineData("postgresql://me:1/Secret@127.0.0.1/shop", "%2F")]
    [InlineData("postgresql://me:1?Sec=ret@127.0.0.1/shop", "is not shown")]
    [InlineData("postgresql://127.0.0.1/shop?password=1&Sec=ret", "is not shown")]
    [InlineData("postgresql://127.0.0.1/shop?pasword=Secret", "is not shown")]
    [InlineData("postgresql://me:Secret@127.0.0.1/shop?sslmode=full", "one of verify-full")]
    [InlineData("postgresql://me:Secret@127.0.0.1/shop?connect_timeout=soon", "connect_timeout has a value")]
    [InlineData("postgresql://me:Secret@127.0.0.1/shop?sslcrl=revoked.pem", "sslcrl of libpq is not supported")]
    [InlineData("postgresql+psycopg2://me:Secret@127.0.0.1/shop", "postgresql://USER@HOST")]
    [InlineData("jdbc:postgresql://127.0.0.1/shop?password=Secret", "postgresql://USER@HOST")]
    [InlineData("User ID=me;Password=Secret;Host=127.0.0.1", "postgresql://USER@HOST")]
    [InlineData("dbname=shop password=Secret", "postgresql://USER@HOST")]
    public async Task An_invalid_PostgreSQL_address_is_refused_without_revealing_any_part_of_its_password(string address, string says)
    {
        await using var node = await HhsNode.StartAsync(new());
        string refusal = (await Assert.ThrowsAsync<HhsException>(() => node.TablesAsync(address, []))).Message;
        Assert.Contains(says, refusal, StringComparison.Ordinal);
        Assert.DoesNotMatch("Sec|ret", refusal + new PostgresSettings { ConnectionString = address });
    }

    private static void Same(string npgsql, string address)
    {
        static string[] Sorted(string settings) => [.. new NpgsqlConnectionStringBuilder(settings).ToString().Split(';').Order(StringComparer.Ordinal)];

        Assert.Equal(Sorted($"GSS Encryption Mode=Disable;{npgsql}"), Sorted(PostgresAddress.ToConnectionString(address)));
    }
}
