using System.Globalization;
using System.Text.Json.Nodes;
using Hhs.Actors;
using Hhs.Actors.Journal;
using Hhs.Files;
using Hhs.Replicas;
using Hhs.Sql;
using Hhs.Sqlite;

namespace Hhs.Node;

/// <c>hhs backup</c> and <c>hhs restore</c>: copy the store into a single file, and restore it from that file.
internal static class BackupCommands
{
    public static Command Backup()
    {
        var file = new Argument<string>("FILE") { Description = "The backup: a new file, or for a device a new folder", CustomParser = Paths.Parse! };
        var accept = DamageCheck.AcceptOption();
        accept.Description = "Succeed even if damaged entries or attachments are missing from the backup";
        var command = new Command("backup", "Back up the store into one file, also while a node runs") { file, accept };
        command.SetAction((parsed, cancel) =>
            Task.Run(() => BackupAsync(new(parsed, acceptsDevice: true), Path.GetFullPath(parsed.GetValue(file)!), parsed.GetValue(accept), cancel)));
        return command;
    }

    public static Command Restore()
    {
        var file = new Argument<string>("FILE") { Description = "A file of 'hhs backup', or another copy of a store", CustomParser = Paths.Parse! };
        var replace = new Option<bool>("--replace") { Description = "Replace the existing store. The old one is kept beside it" };
        var accept = DamageCheck.AcceptOption();
        var command = new Command("restore", "Restore the store from a backup") { file, replace, accept };
        command.SetAction((parsed, cancel) =>
            RestoreAsync(new(parsed), Path.GetFullPath(parsed.GetValue(file)!), parsed.GetValue(replace), parsed.GetValue(accept), cancel));
        return command;
    }

    private static async Task<int> BackupAsync(CommandContext context, string file, bool acceptsLoss, CancellationToken cancel)
    {
        if (context.Device is { } device) return await BackupDeviceAsync(context, device, Path.TrimEndingDirectorySeparator(file), acceptsLoss, cancel);
        string store = StoreOf(context);
        if (!File.Exists(store)) throw CommandException.NotFound($"there is no store in {context.DataDirectory}: give its folder with --data");
        RequireNewPath(file);
        var report = SqliteBackup.Write(store, file, draft =>
        {
            StoredPasswords.RemoveFromBackup(draft);
            SqliteBackup.MarkAsBackup(draft);
            DamageCheck.CheckStoreCopy(context.Report, draft, acceptsLoss, cancel);
        }, cancel);
        string? identity = IdentityFile.PathOf(context.Settings);
        context.Report.Write(
            () => new JsonObject { ["file"] = file, ["objects"] = report.Objects, ["entries"] = report.Entries, ["identityNotIncluded"] = identity },
            () => $"{Summarize(report)} are in {file}. The identity is not: keep a copy of {identity} in a safe place.");
        if (report.IsPhraseUnwritten) context.Report.Warn("the backup has no recovery phrase, and you have not saved yours. Write it down: 'hhs id --words'");
        if (report.HasAttachmentReferences) await CheckAttachmentsAsync(context, file, acceptsLoss, cancel);
        return ExitCode.Ok;
    }

    private static async Task<int> BackupDeviceAsync(CommandContext context, DeviceFolder device, string folder, bool acceptsLoss, CancellationToken cancel)
    {
        RequireNewPath(folder);
        var report = device.BackUp(folder, draft => DamageCheck.CheckStoreCopy(context.Report, draft, acceptsLoss, cancel), cancel);
        context.Report.Write(
            () => new JsonObject { ["folder"] = folder, ["objects"] = report.Objects, ["entries"] = report.Entries },
            () => $"{Summarize(report)} are in the folder {folder}. It has the device's private key: keep it in a safe place.");
        if (report.IsPhraseUnwritten) context.Report.Warn("the backup has no recovery phrase, and you have not saved yours. Write it down from the app");
        if (report.HasAttachmentReferences) await CheckAttachmentsAsync(context, new DeviceFiles(folder).Database, acceptsLoss, cancel);
        return ExitCode.Ok;
    }

    private static void RequireNewPath(string path)
    {
        if (Path.Exists(path)) throw CommandException.BadInput($"{path} exists already: give another name");
        AtomicFile.RequireFolder(path);
        GuardedFiles.RequireNoNodeFile(path);
    }

    // The incomplete backup stays, because it has all entries, and a missing file may never arrive.
    private static async Task CheckAttachmentsAsync(CommandContext context, string file, bool acceptsLoss, CancellationToken cancel)
    {
        int lacking = await CountMissingAttachmentsAsync(context, file, cancel);
        if (lacking == 0) return;
        string advice = context.Device is null ? "run 'hhs fetch OBJECT --all'" : "open the attachments in the app";
        string message = $"the backup lacks {AttachmentNames.CountText(lacking)}, wholly or in part: {advice} first";
        if (!acceptsLoss) throw new CommandException(ExitCode.Failed, $"{message}. The incomplete backup is kept. To accept it, add --accept-loss");
        context.Report.Warn(message);
    }

    // It reads the backup file, because a running node may have locked the store. It never prompts for a passphrase, because nightly jobs run it.
    private static async Task<int> CountMissingAttachmentsAsync(CommandContext context, string file, CancellationToken cancel)
    {
        try
        {
            using var journal = SqliteJournal.OpenCopy(file);
            var identity = context.Device is null ? IdentityWithoutPrompt(context) : DeviceFolder.KeyIn(journal);
            await using var copy = new StoredObjects(journal, identity, context.Settings with { IsStoreCopy = true }, isSerial: false);
            var (lacking, unread) = await copy.AttachmentManager.CountMissingAsync(cancel);
            if (unread > 0) context.Report.Warn("the backup may lack attachments of private objects, which could not be read: see 'hhs attachments'");
            return lacking;
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            context.Report.Warn($"the backup may lack attachments, which could not be checked: {failure.Message}");
            return 0;
        }
    }

    private static SecretKey IdentityWithoutPrompt(CommandContext context)
    {
        string path = IdentityFile.PathOf(context.Settings)!;
        string? passphrase = IdentityFile.HasPassphrase(path) ? context.Passphrase.ReadSupplied() : "";
        return (passphrase is null ? null : IdentityFile.TryLoad(path, () => passphrase)) ?? SecretKey.Generate(SystemRandom.Instance);
    }

    private static async Task<int> RestoreAsync(CommandContext context, string file, bool replace, bool acceptsLoss, CancellationToken cancel)
    {
        string store = StoreOf(context);
        if (!File.Exists(file)) throw CommandException.NotFound($"there is no file {file}");
        DataFolder.Prepare(context.DataDirectory);
        using var reservation = await StoreAccess.ReserveAsync(context.DataDirectory);
        if (File.Exists(store) && !replace)
            throw CommandException.BadInput($"there is a store in {context.DataDirectory} already: add --replace to move it aside and restore {file}");
        var (report, replaced) = SqliteBackup.Restore(file, store, context.Report.Warn, draft =>
        {
            DamageCheck.CheckStoreCopy(context.Report, draft, acceptsLoss, cancel);
            new StoreStamp(store).MarkAsRestored();
        });
        string identity = IdentityFile.PathOf(context.Settings)!;
        bool hasIdentity = File.Exists(identity);
        string replacedNote = replaced is null ? "" : $" The store that was there is now {replaced}.";
        string noIdentity = hasIdentity ? "" : $" There is no {identity}: put yours there, or the next command makes a new one.";
        context.Report.Write(
            () => new JsonObject
            {
                ["store"] = store,
                ["objects"] = report.Objects,
                ["entries"] = report.Entries,
                ["replaced"] = replaced,
                ["identity"] = hasIdentity ? identity : null,
            },
            () => $"{Summarize(report)} are in {store}.{replacedNote}{noIdentity} Sync before you write or seal: peers have the changes since the backup."
                + " An app's server does that by itself when you start it. A group that this node seals waits for its devices: see 'hhs relay status'.");
        if (report.HasWholePhrase) context.Report.Warn($"{file} is of an older release, and has your recovery phrase. Make a new backup, and delete that file");
        if (report.IsPhraseUnwritten) WarnOfPhrase(context);
        return ExitCode.Ok;
    }

    private static void WarnOfPhrase(CommandContext context)
    {
        using var journal = JournalStore.Open(context.Settings.Journal, context.DataDirectory, context.Report.Warn);
        if (RecoveryPhraseNotes.Warning(journal) is { } warning) context.Report.Warn(warning);
    }

    private static string StoreOf(CommandContext context) => context.Settings.Journal.Provider == JournalProvider.Sqlite
        ? Path.Combine(context.DataDirectory, JournalStore.FileName)
        : throw CommandException.BadInput("this command is for the SQLite store in the data folder: back up a database with its own tools");

    private static string Summarize(SqliteBackup.Report report) =>
        string.Create(CultureInfo.InvariantCulture, $"{report.Entries} entries of {report.Objects} objects");
}
