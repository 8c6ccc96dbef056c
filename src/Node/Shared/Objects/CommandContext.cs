using System.Globalization;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Hhs.Actors;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Node;

/// <summary>Holds the global options of one command, and opens the store or starts a node for that command.</summary>
internal sealed class CommandContext
{
    // The configuration that the user supplied, or null if there is none.
    // The default configuration is not loaded in its place, because parsing it takes longer than most commands run.
    private Config? _config;
    private readonly bool _verbose;
    private SecretKey? _identity;

    /// <param name="parsed">The command line.</param>
    /// <param name="acceptsDevice">Whether the command handles <see cref="Device"/>. Otherwise a device's folder is refused.</param>
    public CommandContext(ParseResult parsed, bool acceptsDevice = false)
    {
        Report = new(parsed.GetValue(GlobalOptions.Json));
        _verbose = parsed.GetValue(GlobalOptions.Verbose);
        Passphrase = new(parsed.GetValue(GlobalOptions.PassphraseFd));
        // A command that runs inside a running node uses that node's configuration, so the file is not read.
        _config = CommandIo.Current is null && parsed.GetValue(GlobalOptions.Config) is { } file ? new(ReadHocon(file, 0)) : null;
        Settings = CommandIo.Current?.Settings ?? (_config is null ? new() : ReadSettings(_config));
        DataDirectory = CommandIo.Current?.Settings.DataDirectory ?? DataDirectoryOf(parsed, Settings);
        Settings = Settings with { DataDirectory = DataDirectory, Types = TypeNames.Types, IsCommandLine = true, IsStoreCopy = StoreCopy.Folder is not null };
        if (StoreCopy.Original is { } original && Settings.IdentityPath is null) Settings = WithIdentityOf(Path.Combine(original, IdentityFile.Name));
        if (new DeviceFiles(DataDirectory) is { IsOnlyStore: true } files) Device = acceptsDevice ? new(files) : throw NotForDevices(parsed);
    }

    private CommandException NotForDevices(ParseResult parsed) => CommandException.NotFound(
        $"{DataDirectory} is the folder of an app's HhsPeer, where '{parsed.CommandResult.Command.Name}' does not work. "
        + "Only 'hhs list', 'show', 'verify' and 'backup' do. In the app, HhsPeer.Connections lists its peers");

    /// <summary>Points the command at a temporary copy of a device's store, which is laid out like a node's folder.</summary>
    public void UseCopy(string folder, SecretKey key)
    {
        (DataDirectory, Device) = (folder, null);
        Settings = Settings with { DataDirectory = folder, Identity = key, IdentityPath = null, Journal = new(), IsStoreCopy = true };
    }

    // Returns the settings for a command that runs on a temporary copy of a store.
    // The copy has no identity file, so the settings point to `file`, the identity of the original store.
    // If that file is missing or cannot be unlocked, a new identity is used, which cannot read private objects.
    private HhsSettings WithIdentityOf(string file)
    {
        if (!File.Exists(file)) return Settings;
        var withIdentity = Settings with { IdentityPath = file };
        if (!IdentityFile.HasPassphrase(file)) return withIdentity;
        if (Passphrase.ReadSupplied() is { } passphrase) return withIdentity with { Identity = IdentityFile.TryLoad(file, () => passphrase, Report.Warn) };
        if (!Console.IsInputRedirected) return withIdentity;   // The user is prompted for the passphrase later.
        Report.Warn($"private objects are not read: {file} has a passphrase, and none was given");
        return Settings;
    }

    /// <summary>Returns the full path of the data folder that a command line refers to.</summary>
    public static string DataDirectoryOf(ParseResult parsed) =>
        parsed.GetValue(GlobalOptions.Data) is { Length: > 0 } || parsed.GetValue(GlobalOptions.Config) is null
            ? DataDirectoryOf(parsed, new())
            : new CommandContext(parsed, acceptsDevice: true).DataDirectory;

    private static string DataDirectoryOf(ParseResult parsed, HhsSettings settings) => StoreCopy.Folder ?? Path.GetFullPath(FolderOf(parsed, settings));

    private static string FolderOf(ParseResult parsed, HhsSettings settings)
    {
        if (parsed.GetValue(GlobalOptions.Data) is { Length: > 0 } option) return ExpandHome(option);
        if (Environment.GetEnvironmentVariable("HHS_DATA") is { Length: > 0 } variable) return ExpandHome(variable);
        return settings.DataDirectory ?? ExpandHome("~/.hhs");
    }

    // Expands a leading ~ to the home folder. Never falls back to the current directory, because each directory would then get its own identity.
    private static string ExpandHome(string folder) => HomeFolder.Resolve(folder)
        ?? throw CommandException.BadInput($"the data would be in {folder}, but this user has no home folder: give --data DIR, or set $HHS_DATA");

    public Report Report { get; }

    public string DataDirectory { get; private set; }

    /// <summary>Gets the data folder if it belongs to an app's <c>HhsPeer</c>; otherwise null.</summary>
    public DeviceFolder? Device { get; private set; }

    public HhsSettings Settings { get; private set; }

    public PassphraseInput Passphrase { get; }

    /// <summary>
    /// Gets the node's secret key, and creates the key if there is none. Inside a running node the key is already loaded, so no passphrase is needed.
    /// </summary>
    public SecretKey Identity => CommandIo.Current?.Node.Identity
        ?? (_identity ??= Settings.Identity ?? IdentityFile.LoadOrCreate(IdentityFile.PathOf(Settings)!, () => Passphrase.Read(Settings), Report.Warn));

    /// <summary>
    /// Starts a node on the store. The node listens and connects only as <paramref name="settings"/> specify.
    /// If the command was forwarded to a running node, returns a handle to that node instead.
    /// </summary>
    public Task<HhsNode> StartAsync(HhsSettings settings) => CommandIo.Current is { } io
        ? Task.FromResult(io.Node.Borrow())
        : StartWithLockAsync(() =>
            HhsNode.StartAsync(WithUnlockedIdentity(settings), SystemConfig), isShared: settings is { IsOffline: true, Journal.IsShared: true });

    /// <summary>Overrides one key of the HOCON configuration. Use it for keys that <see cref="Settings"/> does not cover.</summary>
    public void SetConfig(string key, string value) => _config = ConfigurationFactory.ParseString($"{key} = {value}").WithFallback(_config ?? Config.Empty);

    /// <summary>Returns whether the user's configuration has a value for the key.</summary>
    public bool IsConfigured(string key) => _config?.HasPath(key) == true;

    /// <summary>Gets whether the configuration makes this process's node a member of a cluster.</summary>
    public bool IsInCluster => _config is not null && Membership.IsConfigured(_config);

    /// <summary>Starts a node that syncs with peers until it is stopped, either standalone or as a member of a cluster.</summary>
    public Task<HhsNode> ServeAsync(HhsSettings settings)
    {
        FileDescriptorLimit.Require(FileDescriptorLimit.MinForNodes);
        return IsInCluster ? StartWithLockAsync(() => Membership.StartAsync(WithUnlockedIdentity(settings), SystemConfig)) : StartAsync(settings);
    }

    // Returns settings that contain the unlocked identity, if the identity file has a passphrase.
    // The prompt must come before the node starts, because starting times out after a minute and the user may need longer to type.
    private HhsSettings WithUnlockedIdentity(HhsSettings settings) =>
        IdentityFile.PathOf(settings) is { } file && IdentityFile.HasPassphrase(file) ? settings with { Identity = Identity } : settings;

    private async Task<HhsNode> StartWithLockAsync(Func<Task<HhsNode>> start, bool isShared = false)
    {
        DataFolder.Prepare(DataDirectory);
        using var storeLock = await (isShared ? StoreAccess.ReserveSharedAsync(DataDirectory) : StoreAccess.ReserveAsync(DataDirectory));
        return await start();
    }

    /// <summary>Returns the error for a command that needs a running node and has found none.</summary>
    /// <remarks>It first waits for the process that holds the store, because that process may be a node that is still starting.</remarks>
    /// <exception cref="StoreServedException">A node has started in the meantime, and the command can now be forwarded to it.</exception>
    public async Task<CommandException> NoNodeErrorAsync()
    {
        // Wait for the store's lock, because its holder may be a node that is still starting.
        // Skip this if there is no lock file, because locking would create that file and leave it behind.
        using var storeLock = File.Exists(StorePath + StoreLock.Suffix) ? await StoreAccess.ReserveWithoutAppAsync(DataDirectory) : null;
        return CommandException.NotFound($"no node runs on the store in {DataDirectory}: start one with 'hhs serve'");
    }

    /// <summary>
    /// Gets the Akka configuration for this process. Logs go to standard error.
    /// Akka's shutdown hook is off, because <c>InterruptSignal</c> handles Ctrl-C and SIGTERM.
    /// </summary>
    public Config SystemConfig => ConfigurationFactory.ParseString(
        $"""
        akka.loggers = ["{typeof(StderrLogger).AssemblyQualifiedName}"]
        akka.stdout-loglevel = OFF
        akka.loglevel = {(_verbose ? "INFO" : "WARNING")}
        akka.log-dead-letters = off
        akka.log-dead-letters-during-shutdown = off
        akka.actor.ask-timeout = 60s
        # InterruptSignal handles signals. A second handler would stop the node while a command still runs.
        akka.coordinated-shutdown.run-by-clr-shutdown-hook = off
        """).WithFallback(_config ?? Config.Empty);

    /// <summary>Opens the objects of an existing store, for a command that needs no network.</summary>
    /// <param name="isLong">
    /// True if the command may write a lot. A full node is then started, which verifies entries on all cores and compacts the store in the background.
    /// </param>
    /// <param name="isSerial">
    /// True if the command makes a single write and prints little. The work then runs on the calling thread, and Ctrl-C does not cancel the write.
    /// </param>
    public async Task<StoredObjects> OpenStoredAsync(bool isLong = false, bool isSerial = false)
    {
        RequireStore();
        var store = isLong ? new(await StartOfflineAsync(), Identity) : await StartStoredAsync(isSerial);
        store.Warnings = Report;
        return store;
    }

    /// <summary>Opens the objects of the store without a network, and creates the store if there is none.</summary>
    public async Task<StoredObjects> StartStoredAsync(bool isSerial = false)
    {
        if (CommandIo.Current is { } io) return new(io.Node.Borrow(), Identity);
        if (Settings.Journal.Provider != JournalProvider.Sqlite || Settings.Store is not null) return new(await StartOfflineAsync(), Identity);
        DataFolder.Prepare(DataDirectory);
        using var storeLock = await StoreAccess.ReserveAsync(DataDirectory);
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

    /// <summary>Starts a node without a network on an existing store.</summary>
    public Task<HhsNode> OpenOfflineAsync()
    {
        RequireStore();
        return StartOfflineAsync();
    }

    /// <summary>Starts a node without a network, and creates the store if there is none.</summary>
    public Task<HhsNode> StartOfflineAsync() => StartAsync(Settings with { Listen = [], Peers = [], Trackers = [], IsOffline = true });

    /// <summary>Opens an existing store without loading its objects.</summary>
    public IJournal OpenJournal()
    {
        RequireStore();
        using var storeLock = Settings.Journal.Provider == JournalProvider.Sqlite ? StoreAccess.ReserveAsync(DataDirectory).GetAwaiter().GetResult() : null;
        return OpenStore();
    }

    private IJournal OpenStore()
    {
        var journal = JournalStore.Open(Settings.Journal, DataDirectory, Report.Warn);
        if (journal.Opening.LogSetAside is { } log) Report.Warn(string.Format(CultureInfo.InvariantCulture, SqliteWal.SetAsideMessage, log));
        return journal;
    }

    /// <summary>Runs a function that reads the store without loading its objects. Inside a running node, the function gets that node's store.</summary>
    public T Read<T>(Func<IJournal, T> read)
    {
        if (CommandIo.Current is { } io) return read(io.Node.Journal);
        using var journal = OpenJournal();
        return read(journal);
    }

    /// <summary>Gets whether the store exists. Always true for a database server, because its tables are created when the store is opened.</summary>
    public bool HasStore => Settings.Journal.Provider is JournalProvider.PostgreSql or JournalProvider.AkkaPersistence || File.Exists(StorePath);

    private string StorePath => Path.Combine(DataDirectory, NodeActor.StoreName);

    /// <summary>Gets a phrase that names the process holding the store, to append to a message. It is empty if that process is unknown.</summary>
    public string StoreHolder => StoreLock.DescribeHolder(StorePath);

    // Throws if there is no store. Without this check, a mistyped --data would leave an empty store behind.
    private void RequireStore()
    {
        if (!HasStore)
        {
            throw CommandException.NotFound(
                $"there is no store in {DataDirectory}: make an object with 'hhs create set NAME', get one with 'hhs join ID', or give another --data");
        }
    }

    // Parses a HOCON file. Paths of included files are relative to the file that includes them.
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
        if (HoconPrecheck.FindError(text) is { } error) throw CommandException.BadInput($"{file} is not HOCON: {error}");
        try
        {
            return Parser.Parse(text, included => ReadHocon(Path.Combine(Path.GetDirectoryName(Path.GetFullPath(file))!, included), depth + 1));
        }
        // The parser throws many different exception types on bad input.
        catch (Exception failure) when (failure is not (OutOfMemoryException or CommandException))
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
        catch (Exception failure) when (IsConversionError(failure))
        {
            throw CommandException.BadInput($"the configuration has a value of the wrong kind: {failure.Message}");
        }
    }

    private static bool IsConversionError(Exception failure) =>
        failure is FormatException or OverflowException or InvalidCastException or InvalidOperationException or ArgumentException;

    private const int IncludesMax = 16;
}
