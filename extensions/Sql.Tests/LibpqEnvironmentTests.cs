using Hhs.Actors;
using Npgsql;

namespace Hhs.Sql.Tests;

/// <summary>The defaults that psql takes from variables and from the home folder. Nothing is connected to.</summary>
public sealed class LibpqEnvironmentTests : IDisposable
{
    private const string Address = "postgresql://db.example/shop";
    private readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("hhs-home-");

    public void Dispose() => _home.Delete(recursive: true);

    [Theory]
    [InlineData("PGSSLMODE=verify-full", Address, "SSL Mode", "VerifyFull")]
    [InlineData("PGSSLMODE=verify-full", "host=db.example dbname=shop", "SSL Mode", "VerifyFull")]
    [InlineData("PGSSLMODE=verify-full", "Host=db.example", "SSL Mode", "VerifyFull")]
    [InlineData("PGSSLMODE=verify-full", Address + "?sslmode=disable", "SSL Mode", "Disable")]
    [InlineData("PGSSLMODE=disable", "Host=db.example;SSL Mode=Require", "SSL Mode", "Require")]
    [InlineData("PGSSLMODE=disable", Address + "?ssl=true", "SSL Mode", "Require")]
    [InlineData("PGSSLMODE=", Address, "SSL Mode", "Prefer")]
    [InlineData("PGREQUIRESSL=1", Address, "SSL Mode", "Require")]
    [InlineData("PGSSLMODE=require PGSSLROOTCERT=/etc/ca.pem", Address, "SSL Mode", "VerifyCA")]
    [InlineData("PGSSLROOTCERT=/etc/ca.pem", Address + "?sslmode=require", "SSL Mode", "VerifyCA")]
    [InlineData("PGSSLROOTCERT=system", Address + "?sslrootcert=/etc/ca.pem", "Root Certificate", "/etc/ca.pem")]
    [InlineData("PGCHANNELBINDING=require", Address, "Channel Binding", "Require")]
    [InlineData("PGREQUIREAUTH=scram-sha-256", Address, "Require Auth", "ScramSHA256")]
    [InlineData("PGCONNECT_TIMEOUT=3", Address, "Timeout", "3")]
    [InlineData("PGPORT=6432", Address, "Port", "6432")]
    [InlineData("PGPORT=6432", "postgresql://db.example:5433/shop", "Port", "5433")]
    [InlineData("PGHOST=db.example", "postgresql:///shop", "Host", "db.example")]
    [InlineData("PGHOST=db.example", "postgresql:///shop?hostaddr=192.0.2.7", "Host", "192.0.2.7")]
    [InlineData("PGDATABASE=other", "postgresql://db.example", "Database", "other")]
    [InlineData("PGDATABASE=other", Address, "Database", "shop")]
    [InlineData("PGPORT=6432 PGSERVICE=other", "Host=db.example", "Port", "5432")]
    public void A_PostgreSQL_environment_variable_applies_only_if_the_address_omits_that_setting(
        string variables, string address, string setting, string value) =>
        Assert.Equal(value, $"{Read(address, variables)[setting]}");

    [Theory]
    [InlineData("", Address, GssEncryptionMode.Disable)]
    [InlineData("", "Host=db.example", GssEncryptionMode.Disable)]
    [InlineData("", Address + "?gssencmode=prefer", GssEncryptionMode.Prefer)]
    [InlineData("", "Host=db.example;GSS Encryption Mode=Require", GssEncryptionMode.Require)]
    [InlineData("PGGSSENCMODE=require", Address, GssEncryptionMode.Require)]
    public void GSS_encryption_is_disabled_unless_it_is_requested(string variables, string address, GssEncryptionMode mode) =>
        Assert.Equal(mode, new NpgsqlConnectionStringBuilder(Read(address, variables).ConnectionString).GssEncryptionMode);

    [Theory]
    [InlineData("PGSSLMODE=full")]
    [InlineData("PGPORT=many")]
    [InlineData("PGSERVICE=shop")]
    [InlineData("PGSSLCRL=/etc/revoked.pem")]
    [InlineData("PGSSLMINPROTOCOLVERSION=TLSv1.3")]
    [InlineData("PGREQUIREPEER=postgres")]
    [InlineData("PGSSLROOTCERT=system")]
    [InlineData("PGHOSTADDR=192.0.2.7")]
    public void An_invalid_or_unsupported_PostgreSQL_environment_variable_is_refused_by_name(string variable) =>
        Assert.Contains(variable.Split('=')[0], Assert.Throws<ArgumentException>(() => Read(Address, variable)).Message, StringComparison.Ordinal);

    [Fact]
    public void A_root_certificate_in_the_home_folder_enables_PostgreSQL_TLS_verification_and_a_revocation_list_there_is_refused()
    {
        const string Required = Address + "?sslmode=require";
        Assert.Equal(SslMode.Require, Read(Required).SslMode);
        var folder = _home.CreateSubdirectory(OperatingSystem.IsWindows() ? "postgresql" : ".postgresql");
        File.WriteAllText(Path.Combine(folder.FullName, "root.crt"), "");
        Assert.Equal(SslMode.VerifyCA, Read(Required).SslMode);

        File.WriteAllText(Path.Combine(folder.FullName, "root.crl"), "");
        Assert.Contains("root.crl", Assert.Throws<ArgumentException>(() => Read(Required)).Message, StringComparison.Ordinal);
        Assert.Equal(SslMode.Prefer, Read(Address).SslMode);
    }

    private NpgsqlConnectionStringBuilder Read(string address, string variables = "")
    {
        var set = variables.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(each => each.Split('=')).ToDictionary(each => each[0], each => each[1]);
        set["HOME"] = set["APPDATA"] = _home.FullName;
        return PostgresAddressParser.Read(address, environment: new(set.GetValueOrDefault));
    }
}
