using System.Globalization;
using Hhs.Bench.Peers;
using Hhs.Node;

namespace Hhs.Bench.Company;

/// <summary>The options that follow a scenario's sizes. bench/README.md describes them.</summary>
internal sealed class CompanyOptions(string[] words)
{
    /// <summary>The number of instances of the server.</summary>
    public int Instances => words.Contains(Cluster) ? 3 : 1;

    public bool UsesPostgres => words.Contains(Postgres) || words.Contains(Cluster);

    public bool MeasuresApp => words.Contains(OnlyApp) || !words.Contains(OnlyPage);

    public bool MeasuresPage => words.Contains(OnlyPage) || !words.Contains(OnlyApp);

    /// <summary>The folder of bench/CompanyApp. It stands beside this program, unless <c>HHS_BENCH_SERVER</c> names a published copy.</summary>
    public string ServerFolder { get; private init; } = Path.GetFullPath(Environment.GetEnvironmentVariable("HHS_BENCH_SERVER") ?? AppContext.BaseDirectory);

    /// <summary>Whether <see cref="ServerFolder"/> has a whole benchmark that can start devices. They cause some of the server's work.</summary>
    public bool HasDevices => File.Exists(Path.Combine(ServerFolder, "Hhs.Bench.dll"));

    /// <summary>When the server's runtime optimizes its methods.</summary>
    public Optimizing Optimizing { get; private init; }

    /// <summary>Whether two builds work at once. Their idle threads then do not spin, because that would take a random share of the common core.</summary>
    public bool ComparesBuilds => ValuesOf(Against).Any();

    /// <summary>The time between two single changes of <see cref="WarmScenario"/>.</summary>
    public TimeSpan ChangeInterval => TimeSpan.FromSeconds(int.Parse(ValuesOf(Every).LastOrDefault("3"), CultureInfo.InvariantCulture));

    /// <summary>The same options for the build of <c>--against=FOLDER</c>, or null without that option.</summary>
    public CompanyOptions? OtherBuild => ValuesOf(Against).LastOrDefault() is { } folder
        ? new(words) { ServerFolder = Path.GetFullPath(folder), Optimizing = Optimizing }
        : null;

    /// <summary>Settings for the server, such as <c>--Hhs:mesh:sessions-max=5000</c>.</summary>
    public IEnumerable<string> ServerSettings => words.Where(word => IsSetting(word) && !OwnOptions.Any(option => Has(word, option)));

    /// <summary>Checks the options, prints the conditions and the table's head, and runs a scenario. Returns the exit code.</summary>
    public static async Task<int> RunAsync(TextWriter output, string[] words, Func<CompanyOptions, Task> scenario, params string[] phases)
    {
        var options = new CompanyOptions(words);
        if (options.FindError(phases) is { } error)
        {
            await Console.Error.WriteLineAsync(error);
            return 2;
        }
        output.WriteLine($"server: {ServerInstance.Describe(options.ServerFolder)}, {options.Instances} on {(options.UsesPostgres ? "PostgreSQL" : "SQLite")}");
        if (options.OtherBuild is { } other) output.WriteLine($"other build: {ServerInstance.Describe(other.ServerFolder)}");
        if (options.OtherBuild is { HasDevices: false }) output.WriteLine("devices: those of this build, for both servers");
        if (words.Contains(Pin)) output.WriteLine($"cores: {Cores.Divide()}");
        Comparison.PrintTo(output, []);
        await scenario(options);
        return 0;
    }

    /// <summary>Returns these options for <see cref="WarmScenario"/>. The user's own settings win.</summary>
    public CompanyOptions ForWarmServer() => new(["--CheckEvery=01:00:00", .. words]) { Optimizing = Optimizing.AtOnce };

    /// <summary>Returns these options with a further setting for the server. The user's own settings win.</summary>
    public CompanyOptions With(string setting) => new([setting, .. words]) { Optimizing = Optimizing };

    /// <summary>Returns these options for a single instance of the app without Hhs.</summary>
    public CompanyOptions WithoutSync() => new(["--Syncs=false", .. words.Select(word => word == Cluster ? Postgres : word)]) { Optimizing = Optimizing };

    /// <summary>Returns these options for comparing two new servers. Tiered compilation would begin at random times, and hide a small difference.</summary>
    public CompanyOptions ForColdComparison() => new(words) { Optimizing = Optimizing.Never };

    /// <summary>Returns true if a phase of the scenario is wanted. Without <c>--only=PHASE</c>, all are.</summary>
    public bool Includes(string phase) => !ValuesOf(Only).Any() || words.Contains(Only + phase);

    /// <summary>Returns a tenth of a size, and then the size.</summary>
    public int[] Sizes(int size) => words.Contains(NoTenth) || size < 10 ? [size] : [size / 10, size];

    /// <summary>Installs Hocuspocus if it is wanted. Returns false if this library is measured alone.</summary>
    public async Task<bool> InstallHocuspocusAsync()
    {
        if (words.Contains(Alone)) return false;
        string? failure = await Library.InstallAsync(Console.Error);
        if (failure is not null) await Console.Error.WriteLineAsync($"Hocuspocus is left out: {failure}");
        return failure is null;
    }

    private string? FindError(string[] phases)
    {
        string? unknown = words.Except(Switches).FirstOrDefault(word => !IsSetting(word));
        if (unknown is not null) return $"unknown option '{unknown}': use {string.Join(", ", [.. Switches, .. OwnOptions])} or --SETTING=VALUE";
        if (ValuesOf(Only).Except(phases).Any()) return phases.Length == 0 ? $"{Only} does not apply here" : $"{Only} takes {string.Join(", ", phases)}";
        if (!ValuesOf(Every).All(text => ushort.TryParse(text, out _))) return $"{Every} takes a whole number of seconds";
        if (OtherBuild?.ServerFolder is { } other && !File.Exists(Path.Combine(other, "Hhs.CompanyApp.dll"))) return $"{other} has no published CompanyApp";
        if (words.Contains(Pin) && !Cores.CanDivide) return $"{Pin} needs Linux and two cores";
        return UsesPostgres ? PostgresServer.Missing : null;
    }

    private static bool IsSetting(string word) => word.StartsWith("--", StringComparison.Ordinal) && word.Contains('=', StringComparison.Ordinal);

    private IEnumerable<string> ValuesOf(string option) => words.Where(word => Has(word, option)).Select(word => word[option.Length..]);

    private static bool Has(string word, string option) => word.StartsWith(option, StringComparison.Ordinal);

    private const string Pin = "--pin", Against = "--against=", Only = "--only=", Every = "--every=";
    private const string Alone = "--alone", NoTenth = "--no-tenth", Postgres = "--postgres", Cluster = "--cluster", OnlyApp = "--app", OnlyPage = "--page";
    private static readonly string[] Switches = [Alone, NoTenth, Postgres, Cluster, OnlyApp, OnlyPage, Pin];
    private static readonly string[] OwnOptions = [Against, Only, Every];
}

/// <summary>When a runtime optimizes a method. <see cref="InTiers"/> is the default of .NET.</summary>
internal enum Optimizing { InTiers, AtOnce, Never }
