namespace Hhs.Actors.Journal.Postgres;

/// <summary>Defaults that libpq takes from the environment and the home folder, and Npgsql does not.</summary>
/// <remarks>Npgsql itself reads user, password, PGOPTIONS and the client's certificate. See PostgreSQL's manual, "Environment Variables".</remarks>
/// <param name="variable">Reads a variable.</param>
internal sealed class LibpqEnvironment(Func<string, string?> variable)
{
    /// <summary>The variables that are set, each with the option that it stands for.</summary>
    /// <param name="withPlace">Whether host, port and database count, too.</param>
    public IEnumerable<(string Variable, string Name, string Value)> Options(bool withPlace) =>
        (withPlace ? Place.Concat(Others) : Others).Select(each => (each.Variable, each.Name, Value: Of(each.Variable))).Where(each => each.Value != "");

    /// <summary>The value of a variable; empty if it is not set.</summary>
    public string Of(string name) => variable(name) ?? "";

    /// <summary>Whether libpq's folder, <c>~/.postgresql</c>, has a file.</summary>
    public bool Has(string file)
    {
        var (home, folder) = OperatingSystem.IsWindows() ? (Of("APPDATA"), "postgresql") : (Of("HOME"), ".postgresql");
        return home != "" && File.Exists(Path.Combine(home, folder, file));
    }

    private static readonly (string Variable, string Name)[] Place =
        [("PGHOST", "host"), ("PGHOSTADDR", "hostaddr"), ("PGPORT", "port"), ("PGDATABASE", "dbname"), ("PGSERVICE", "service")];

    // PGSSLMODE comes after PGREQUIRESSL, and so wins.
    private static readonly (string Variable, string Name)[] Others =
    [
        ("PGREQUIRESSL", "requiressl"), ("PGSSLMODE", "sslmode"), ("PGSSLROOTCERT", "sslrootcert"), ("PGCHANNELBINDING", "channel_binding"),
        ("PGREQUIREAUTH", "require_auth"), ("PGGSSENCMODE", "gssencmode"), ("PGKRBSRVNAME", "krbsrvname"), ("PGCONNECT_TIMEOUT", "connect_timeout"),
        ("PGLOADBALANCEHOSTS", "load_balance_hosts"), ("PGSSLCRL", "sslcrl"), ("PGSSLCRLDIR", "sslcrldir"), ("PGSSLCERTMODE", "sslcertmode"),
        ("PGREQUIREPEER", "requirepeer"), ("PGSSLMINPROTOCOLVERSION", "ssl_min_protocol_version"), ("PGSSLMAXPROTOCOLVERSION", "ssl_max_protocol_version"),
    ];
}
