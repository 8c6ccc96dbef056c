using System.Globalization;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Hhs.Actors.Configuration;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Telemetry;
using Hhs.Actors.Transport;
using Hhs.Model.Identity;
using Hhs.Node.Clustering;
using Hhs.Node.Control;
using Hhs.Peer.App;

namespace Hhs.Node.Commands;

/// <summary>Global options of a command, and the ways in which it opens the store.</summary>
internal sealed class CommandContext
{
    private Config? _config;   // null if nothing is configured: reading what that comes to takes longer than most commands
    private readonly bool _verbose;
    private SecretKey? _identity;

    public CommandContext(ParseResult parsed)
    {
        Report = new(parsed.GetValue(GlobalOptions.Json));
        _verbose = parsed.GetValue(GlobalOptions.Verbose);
        Passphrase = new(parsed.GetValue(GlobalOptions.PassphraseFd));
        // A running node has its own configuration already.
        _config = CommandIo.Current is null && parsed.GetValue(GlobalOptions.Config) is { } file ? new(ReadHocon(file, 0)) : null;
        Settings = CommandIo.Current?.Settings ?? (_config is null ? new() : ReadSettings(_config));
        DataDirectory = CommandIo.Current?.Settings.DataDirectory ?? DataDirectoryOf(parsed, Settings);
        Settings = Settings with { DataDirectory = DataDirectory, Types = Kinds.Types, IsCommandLine = true };
        if (StoreCopy.Original is { } original && Settings.IdentityPath is null) Settings = WithIdentityOf(Path.Combine(original, IdentityFile.Name));
    }

    // A copy of a store has no identity. Without the store's own one, a new one is made for the copy: that reads open objects alone.
    private HhsSettings WithIdentityOf(string file)
    {
        if (!File.Exists(file)) return Settings;
        var own = Settings with { IdentityPath = file };
        if (!IdentityFile.HasPassphrase(file)) return own;
        if (Passphrase.Given() is { } given) return own with { Identity = IdentityFile.TryLoad(file, () => given, Report.Warn) };
        if (!Console.IsInputRedirected) return own;   // it is asked for
        Report.Warn($"private objects are not read: {file} has a passphrase, and none was given");
        return Settings;
    }

    /// <summary>The data folder that a command is meant for.</summary>
    public static string DataDirectoryOf(ParseResult parsed) =>
        parsed.GetValue(GlobalOptions.Data) is { Length: > 0 } || parsed.GetValue(GlobalOptions.Config) is null
            ? DataDirectoryOf(parsed, new())
            : new CommandContext(parsed).DataDirectory;

    private static string DataDirectoryOf(ParseResult parsed, HhsSettings settings) => StoreCopy.Folder ?? Path.GetFullPath(FolderOf(parsed, settings));

    private static string FolderOf(ParseResult parsed, HhsSettings settings)
    {
        if (parsed.GetValue(GlobalOptions.Data) is { Length: > 0 } asked) return InHome(asked);
        if (Environment.GetEnvironmentVariable("HHS_DATA") is { Length: > 0 } variable) return InHome(variable);
        return settings.DataDirectory ?? InHome("~/.hhs");
    }

    // Never the folder that one happens to stand in: each would get an identity of its own.
    private static string InHome(string folder) => HomeFolder.Resolve(folder)
        ?? throw CommandException.BadInput($"the data would be in {folder}, but this user has no home folder: give --data DIR, or set $HHS_DATA");

    public Report Report { get; }

    public string DataDirectory { get; }

    public HhsSettings Settings { get; }

    public PassphraseInput Passphrase { get; }

    /// <summary>The node's key, made if there is none. That of a running node is known, and needs no passphrase.</summary>
    public SecretKey Identity => CommandIo.Current?.Node.Identity
        ?? (_identity ??= Settings.Identity ?? IdentityFile.LoadOrCreate(IdentityFile.PathOf(Settings)!, () => Passphrase.Read(Settings), Report.Warn));

    /// <summary>A node on the store; it talks to nobody unless the settings say so. The one that is running, if another process asked it.</summary>
    public Task<HhsNode> StartAsync(HhsSettings settings) => CommandIo.Current is { } io
        ? Task.FromResult(io.Node.Borrow())
        : InTurnAsync(() => HhsNode.StartAsync(Unlocked(settings), SystemConfig), isShared: settings is { IsOffline: true, Journal.IsShared: true });

    /// <summary>Has a key of the configuration say something else; for what <see cref="Settings"/> does not hold.</summary>
    public void Put(string key, string value) => _config = ConfigurationFactory.ParseString($"{key} = {value}").WithFallback(_config ?? Config.Empty);

    /// <summary>Whether a node that this process runs is one of a cluster.</summary>
    public bool IsInCluster => _config is not null && Membership.IsConfigured(_config);

    /// <summary>A node that talks to others until it is stopped: by itself, or as one of a cluster.</summary>
    public Task<HhsNode> ServeAsync(HhsSettings settings)
    {
        OpenFiles.Require(OpenFiles.ForNodes);
        return IsInCluster ? InTurnAsync(() => Membership.StartAsync(Unlocked(settings), SystemConfig)) : StartAsync(settings);
    }

    // Whoever starts a node waits for it no longer than a minute, and somebody may be typing.
    private HhsSettings Unlocked(HhsSettings settings) =>
        IdentityFile.PathOf(settings) is { } file && IdentityFile.HasPassphrase(file) ? settings with { Identity = Identity } : settings;

    private async Task<HhsNode> InTurnAsync(Func<Task<HhsNode>> start, bool isShared = false)
    {
        DataFolder.Prepare(DataDirectory);
        using var turn = await (isShared ? StoreTurn.TakeSharedAsync(DataDirectory) : StoreTurn.TakeAsync(DataDirectory));
        return await start();
    }

    /// <summary>What a command says that only a running node can answer. It waits for whoever has the store, which may be a node that is starting.</summary>
    /// <exception cref="ServedException">It was, and can be asked now.</exception>
    public async Task<CommandException> NoNodeAsync()
    {
        if (!HasStore && File.Exists(Path.Combine(DataDirectory, StoreFolder.RecordsName)))
        {
            return CommandException.NotFound(
                $"{DataDirectory} is the folder of an app's HhsPeer, which takes no commands: in the app, HhsPeer.Connections lists its peers");
        }
        // Taking the store would leave a lock behind in a folder that never had one.
        using var turn = File.Exists(StorePath + StoreLock.Suffix) ? await StoreTurn.TakeWithoutAppAsync(DataDirectory) : null;
        return CommandException.NotFound($"no node runs on the store in {DataDirectory}: start one with 'hhs serve'");
    }

    /// <summary>How an actor system of this process logs, and that the process ends when it says so: signals are ours (Interrupt).</summary>
    public Config SystemConfig => ConfigurationFactory.ParseString(
        $"""
        akka.loggers = ["{typeof(StderrLogger).AssemblyQualifiedName}"]
        akka.stdout-loglevel = OFF
        akka.loglevel = {(_verbose ? "INFO" : "WARNING")}
        akka.log-dead-letters = off
        akka.log-dead-letters-during-shutdown = off
        akka.actor.ask-timeout = 60s
        # Signals are Interrupt's: a second one to hear them would end the node under a command that runs.
        akka.coordinated-shutdown.run-by-clr-shutdown-hook = off
        """).WithFallback(_config ?? Config.Empty);

    /// <summary>The objects of a store that is there already, for commands that talk to nobody.</summary>
    /// <param name="isLong">Whether much may be written: then a node verifies on all cores, and folds what is stored meanwhile.</param>
    /// <param name="isSerial">Whether one thing is written, and little said: then no thread is started, and nothing ends it when Ctrl-C is typed.</param>
    public async Task<StoredObjects> OpenStoredAsync(bool isLong = false, bool isSerial = false)
    {
        RequireStore();
        var store = isLong ? new(await StartOfflineAsync(), Identity) : await StartStoredAsync(isSerial);
        store.Warnings = Report;
        return store;
    }

    /// <summary>The same where there need be no store yet.</summary>
    public async Task<StoredObjects> StartStoredAsync(bool isSerial = false)
    {
        if (CommandIo.Current is { } io) return new(io.Node.Borrow(), Identity);
        if (Settings.Journal.Provider != JournalProvider.Sqlite || Settings.Store is not null) return new(await StartOfflineAsync(), Identity);
        DataFolder.Prepare(DataDirectory);
        using var turn = await StoreTurn.TakeAsync(DataDirectory);
        var journal = OpenStore();
        try
        {
            return new(journal, Identity, Settings, isSerial);
        }
        catch
        {
            journal.Dispose();
            throw;
        }
    }

    /// <summary>A node on a store that is there already, without any network.</summary>
    public Task<HhsNode> OpenOfflineAsync()
    {
        RequireStore();
        return StartOfflineAsync();
    }

    /// <summary>The same where there need be no store yet.</summary>
    public Task<HhsNode> StartOfflineAsync() => StartAsync(Settings with { Listen = [], Peers = [], Trackers = [], IsOffline = true });

    /// <summary>The store alone, without waking its objects.</summary>
    public IJournal OpenJournal()
    {
        RequireStore();
        using var turn = Settings.Journal.Provider == JournalProvider.Sqlite ? StoreTurn.TakeAsync(DataDirectory).GetAwaiter().GetResult() : null;
        return OpenStore();
    }

    private IJournal OpenStore()
    {
        var journal = JournalStore.Open(Settings.Journal, DataDirectory, Report.Warn);
        if (journal.Opening.LogSetAside is { } log) Report.Warn(string.Format(CultureInfo.InvariantCulture, SqliteLog.SetAsideMessage, log));
        return journal;
    }

    /// <summary>Reads the store without waking its objects.</summary>
    public T Read<T>(Func<IJournal, T> reading)
    {
        if (CommandIo.Current is { } io) return reading(io.Node.Journal);
        using var journal = OpenJournal();
        return reading(journal);
    }

    /// <summary>Whether there is something to read. A database makes its tables when it is opened.</summary>
    public bool HasStore => Settings.Journal.Provider is JournalProvider.PostgreSql or JournalProvider.AkkaPersistence || File.Exists(StorePath);

    private string StorePath => Path.Combine(DataDirectory, NodeActor.StoreName);

    /// <summary>Which process has the store open, as the end of a sentence; empty if nobody knows.</summary>
    public string StoreHolder => StoreLock.HolderOf(StorePath);

    // A mistyped --data would otherwise leave an empty store behind.
    private void RequireStore()
    {
        if (!HasStore)
        {
            throw CommandException.NotFound(
                $"there is no store in {DataDirectory}: make an object with 'hhs create set NAME', get one with 'hhs join ID', or give another --data");
        }
    }

    // What it includes is named relative to it.
    private static HoconRoot ReadHocon(string file, int depth)
    {
        if (depth > IncludesMax) throw CommandException.BadInput($"{file} includes itself, or is included more than {IncludesMax} files deep");
        string text;
        try
        {
            text = InputText.ReadFile(file);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw CommandException.BadInput($"the configuration cannot be read: {failure.Message}");
        }
        if (HoconText.WhyNot(text) is { } why) throw CommandException.BadInput($"{file} is not HOCON: {why}");
        try
        {
            return Parser.Parse(text, included => ReadHocon(Path.Combine(Path.GetDirectoryName(Path.GetFullPath(file))!, included), depth + 1));
        }
        catch (Exception failure) when (failure is not (OutOfMemoryException or CommandException))   // the parser throws whatever it comes upon
        {
            throw CommandException.BadInput($"{file} is not HOCON: {failure.Message}");
        }
    }

    private static HhsSettings ReadSettings(Config config)
    {
        try
        {
            return HhsSettings.FromConfig(config);
        }
        catch (Exception failure) when (IsWrongKind(failure))
        {
            throw CommandException.BadInput($"the configuration has a value of the wrong kind: {failure.Message}");
        }
    }

    private static bool IsWrongKind(Exception failure) =>
        failure is FormatException or OverflowException or InvalidCastException or InvalidOperationException or ArgumentException;

    private const int IncludesMax = 16;
}
