using System.Globalization;
using System.Text.RegularExpressions;
using Npgsql;

namespace Hhs.Actors;

/// <summary>
/// Translates PostgreSQL connection options into Npgsql's settings.
/// It accepts both Npgsql's option names and those of libpq, which psql and hosting providers use.
/// </summary>
/// <remarks>See PostgreSQL's manual, "Parameter Key Words".</remarks>
internal static partial class LibpqOptions
{
    /// <summary>Builds Npgsql's settings from options. If an option occurs twice, the last value wins.</summary>
    /// <param name="options">The options of the address.</param>
    /// <param name="mayQuoteOptions">Whether an error message may quote an unknown option.</param>
    /// <param name="environment">The defaults for omitted options.</param>
    /// <param name="isLibpq">Whether the address has one of libpq's forms. Npgsql's form has its own defaults for host, port and database.</param>
    /// <exception cref="ArgumentException">An option or its value is unknown, or asks for a check that Npgsql cannot make.</exception>
    public static NpgsqlConnectionStringBuilder Read(
        IReadOnlyList<(string Name, string Value)> options, bool mayQuoteOptions, LibpqEnvironment environment, bool isLibpq)
    {
        // Disable Kerberos (GSS) encryption by default.
        // Npgsql would otherwise try it first, and .NET prints an error if the Kerberos library is missing, as in containers.
        var settings = new NpgsqlConnectionStringBuilder { GssEncryptionMode = GssEncryptionMode.Disable };
        var given = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        var named = options.Select(option => option.Name == "hostaddr" ? "host" : option.Name).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var defaults = environment.Options(includeServer: isLibpq).Where(each => !named.Contains(each.Name));
        foreach (var (variable, name, value) in defaults.Concat(options.Select(option => ("", option.Name, option.Value))))
        {
            string from = variable == "" ? "" : $"the variable {variable} is set: ";
            if (Unsupported.Contains(name, StringComparer.OrdinalIgnoreCase)) throw new ArgumentException($"{from}the option {name} of libpq is not supported");
            try
            {
                Set(settings, name, value);
            }
            catch (Exception error) when (error is ArgumentException or FormatException or InvalidCastException or OverflowException)
            {
                throw new ArgumentException(from
                    + DescribeBadOption(name, value, isHidden: !mayQuoteOptions || given.Keys.Any(IsSecret) || options.Any(ContainsAtSign)));
            }
            given[name] = value;
        }
        ApplyDependentOptions(settings, given);
        ChooseRootCertificate(settings, environment);
        return settings;
    }

    /// <summary>Returns whether libpq has an option of this name.</summary>
    public static bool IsName(string name) => NpgsqlNames.ContainsKey(name) || OtherNames.Contains(name) || Unsupported.Contains(name);

    /// <summary>Returns whether an option may hold a password, even if its name is misspelled.</summary>
    public static bool IsSecret(string name) => Secret().IsMatch(name);

    private static void Set(NpgsqlConnectionStringBuilder settings, string name, string value)
    {
        switch (name.ToLowerInvariant())
        {
            case "sslmode" or "target_session_attrs" when value.Length == 0: break;
            case "sslmode": settings["SSL Mode"] = value.Replace("-", "", StringComparison.Ordinal); break;
            case "require_auth": settings.RequireAuth = AuthMethods.Aggregate(value.Replace("-", "", StringComparison.Ordinal), FixCasing); break;
            case "ssl" or "requiressl": if (IsOn(value) && settings.SslMode < SslMode.Require) settings.SslMode = SslMode.Require; break;
            case "connect_timeout": settings.Timeout = Math.Clamp(Number(value), 0, TimeoutSecondsMax); break;
            case "keepalives": settings.TcpKeepAlive = IsOn(value); break;
            case "load_balance_hosts": settings.LoadBalanceHosts = value == "random" || (value != "disable" && IsOn(value)); break;
            case "fallback_application_name": settings.ApplicationName ??= value; break;
            case "port" when value.Contains(',', StringComparison.Ordinal): Array.ForEach(value.Split(','), port => settings.Port = Number(port)); break;
            case "hostaddr": break;
            // These options only tune libpq itself, so they are ignored. Npgsql always uses UTF-8.
            case "client_encoding" or "keepalives_count" or "tcp_user_timeout" or "sslcompression" or "sslsni": break;
            case var plain: settings[NpgsqlNames.GetValueOrDefault(plain, name)] = value; break;
        }
    }

    // Applies the options whose meaning depends on other options.
    private static void ApplyDependentOptions(NpgsqlConnectionStringBuilder settings, Dictionary<string, string> given)
    {
        if (given.TryGetValue("hostaddr", out string? number))
            settings.Host = settings.Host is null ? number : throw new ArgumentException("name either host or hostaddr (PGHOSTADDR)");
        if (given.GetValueOrDefault("port", "").Split(',') is { Length: > 1 } ports)
        {
            string[] hosts = settings.Host?.Split(',') ?? [];
            if (hosts.Length != ports.Length) throw new ArgumentException("name one port for all hosts, or one for each");
            settings.Host = string.Join(',', hosts.Zip(ports, (host, port) => host.Contains(':') ? $"[{host}]:{port}" : $"{host}:{port}"));
        }
        // Npgsql rejects target session attributes if there is only one host.
        if (settings.Host?.Contains(',', StringComparison.Ordinal) != true) settings.TargetSessionAttributes = null;
        if (given.GetValueOrDefault("keepalives") == "0") (settings.TcpKeepAliveTime, settings.TcpKeepAliveInterval) = (0, 0);
        else if (given.ContainsKey("keepalives_interval") && settings.TcpKeepAliveTime == 0) settings.TcpKeepAliveTime = KeepAliveIdleSeconds;
    }

    private static void ChooseRootCertificate(NpgsqlConnectionStringBuilder settings, LibpqEnvironment environment)
    {
        if (settings.RootCertificate == "system")
        {
            // The value "system" selects the system's root certificates.
            // Refuse it while PGSSLROOTCERT is set, because Npgsql reads that variable itself and takes any value, even "system", as a file name.
            if (environment.ValueOf("PGSSLROOTCERT") != "") throw new ArgumentException("unset PGSSLROOTCERT, and write sslrootcert=system into the address");
            (settings.RootCertificate, settings.SslMode) = (null, SslMode.VerifyFull);
        }
        bool hasRootCertificate = settings.RootCertificate is { Length: > 0 } || environment.HasFile("root.crt");
        // As in libpq, sslmode=require verifies the server's certificate if a root certificate exists.
        if (hasRootCertificate && settings.SslMode == SslMode.Require) settings.SslMode = SslMode.VerifyCA;
        if (hasRootCertificate && settings.SslMode >= SslMode.VerifyCA && environment.HasFile("root.crl"))
            throw new ArgumentException("libpq's revocation list ~/.postgresql/root.crl is not supported: run this program as a user without one");
    }

    // Returns the error message for a bad option, and hides the option's text if it could be part of a password.
    // That can happen because an unescaped '&', ';' or '?' in a password makes the rest of the password parse as an option.
    private static string DescribeBadOption(string name, string value, bool isHidden)
    {
        if (name.Replace(" ", "", StringComparison.Ordinal).Equals("sslmode", StringComparison.OrdinalIgnoreCase))
            return "sslmode is one of verify-full, verify-ca, require, prefer, allow and disable";
        if (IsName(name)) return $"the option {name} has a value that it does not take";
        const string Known = "no option of libpq or Npgsql, such as sslmode=verify-full";
        if (isHidden || IsSecret(name)) return $"a part of it is {Known}. That part is not shown, since it may belong to a password";
        return $"'{name}={value}' is {Known}";
    }

    private static bool ContainsAtSign((string Name, string Value) option) => (option.Name + option.Value).Contains('@', StringComparison.Ordinal);

    private static string FixCasing(string text, string word) => text.Replace(word, word, StringComparison.OrdinalIgnoreCase);

    private static int Number(string value) => int.Parse(value, CultureInfo.InvariantCulture);

    private static bool IsOn(string value) => value is "0" or "1" ? value == "1" : bool.Parse(value);

    private static readonly Dictionary<string, string> NpgsqlNames = new(StringComparer.Ordinal)
    {
        ["application_name"] = "Application Name", ["channel_binding"] = "Channel Binding", ["dbname"] = "Database",
        ["gssencmode"] = "GSS Encryption Mode", ["keepalives_idle"] = "TCP Keepalive Time", ["keepalives_interval"] = "TCP Keepalive Interval",
        ["krbsrvname"] = "Kerberos Service Name", ["sslcert"] = "SSL Certificate", ["sslkey"] = "SSL Key", ["sslnegotiation"] = "SSL Negotiation",
        ["sslpassword"] = "SSL Password", ["sslrootcert"] = "Root Certificate", ["target_session_attrs"] = "Target Session Attributes", ["user"] = "Username",
    };

    private static readonly string[] OtherNames =
    [
        "client_encoding", "connect_timeout", "fallback_application_name", "host", "hostaddr", "keepalives", "keepalives_count", "load_balance_hosts",
        "options", "passfile", "password", "port", "require_auth", "requiressl", "sslcompression", "sslmode", "sslsni", "tcp_user_timeout",
    ];

    // The libpq options that cause an error. They cannot just be ignored, because the client might then connect to the wrong server, or
    // skip requested security checks.
    private static readonly string[] Unsupported =
        ["replication", "requirepeer", "service", "ssl_max_protocol_version", "ssl_min_protocol_version", "sslcertmode", "sslcrl", "sslcrldir"];

    // Npgsql requires exactly this capitalization.
    private static readonly string[] AuthMethods = ["Password", "MD5", "GSS", "SSPI", "ScramSHA256", "None"];

    private const int TimeoutSecondsMax = 1024;   // This is the longest timeout that Npgsql accepts.
    // The TCP keep-alive idle time that is used if the address sets only a keep-alive interval, because Npgsql requires both.
    // It is the default of Linux and Windows.
    private const int KeepAliveIdleSeconds = 7200;

    [GeneratedRegex("pas(?!sfile)|pw|psw|secret|token", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Secret();
}
