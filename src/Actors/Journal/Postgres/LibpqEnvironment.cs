namespace Hhs.Actors;

/// <summary>The defaults that libpq takes from environment variables and the home folder, and that Npgsql ignores.</summary>
/// <remarks>Npgsql itself reads the user, password, PGOPTIONS and the client's certificate. See PostgreSQL's manual, "Environment Variables".</remarks>
/// <param name="variable">Returns the value of an environment variable, or null.</param>
internal sealed class LibpqEnvironment(Func<string, string?> variable)
{
    /// <summary>Returns the variables that are set, each with the name of its libpq option.</summary>
    /// <param name="includeServer">Whether to include the variables for host, port, database and service.</param>
    public IEnumerable<(string Variable, string Name, string Value)> Options(bool includeServer) =>
        (includeServer ? ServerVariables.Concat(OtherVariables) : OtherVariables).Select(each =>
            (each.Variable, each.Name, Value: ValueOf(each.Variable))).Where(each => each.Value != "");

    /// <summary>Returns the value of a variable, or an empty string if it is not set.</summary>
    public string ValueOf(string name) => variable(name) ?? "";

    /// <summary>Returns whether the file exists in libpq's folder, <c>~/.postgresql</c>.</summary>
    public bool HasFile(string file)
    {
        var (home, folder) = OperatingSystem.IsWindows() ? (ValueOf("APPDATA"), "postgresql") : (ValueOf("HOME"), ".postgresql");
        return home != "" && File.Exists(Path.Combine(home, folder, file));
    }

    private static readonly (string Variable, string Name)[] ServerVariables =
        [("PGHOST", "host"), ("PGHOSTADDR", "hostaddr"), ("PGPORT", "port"), ("PGDATABASE", "dbname"), ("PGSERVICE", "service")];

    // PGSSLMODE is listed after PGREQUIRESSL, so that it overrides it.
    private static readonly (string Variable, string Name)[] OtherVariables =
    [
        ("PGREQUIRESSL", "requiressl"), ("PGSSLMODE", "sslmode"), ("PGSSLROOTCERT", "sslrootcert"), ("PGCHANNELBINDING", "channel_binding"),
        ("PGREQUIREAUTH", "require_auth"), ("PGGSSENCMODE", "gssencmode"), ("PGKRBSRVNAME", "krbsrvname"), ("PGCONNECT_TIMEOUT", "connect_timeout"),
        ("PGLOADBALANCEHOSTS", "load_balance_hosts"), ("PGSSLCRL", "sslcrl"), ("PGSSLCRLDIR", "sslcrldir"), ("PGSSLCERTMODE", "sslcertmode"),
        ("PGREQUIREPEER", "requirepeer"), ("PGSSLMINPROTOCOLVERSION", "ssl_min_protocol_version"), ("PGSSLMAXPROTOCOLVERSION", "ssl_max_protocol_version"),
    ];
}
