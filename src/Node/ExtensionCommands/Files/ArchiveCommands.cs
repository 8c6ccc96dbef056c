using System.Globalization;
using System.Text.Json.Nodes;
using Hhs.Files;

namespace Hhs.Node;

/// <summary>Implements <c>hhs export --archive</c>, and the import of such an archive by <c>hhs import</c>.</summary>
internal static class ArchiveCommands
{
    public static async Task<int> ImportAsync(ParseResult parsed, CommandContext context, string path, Option[] unsupported, CancellationToken cancel)
    {
        if (unsupported is [var option, ..])
            throw CommandException.BadInput($"{Path.GetFileName(path)} is an archive, which names its own objects: leave {option.Name} out");
        await using var node = await context.StartOfflineAsync();
        var report = await node.ImportArchiveAsync(path, CallerContext.Progress<long>(parsed, "entries"), cancel);
        foreach (var o in report.Objects) Print(context.Report, o, $"{o.New} new entries of {o.Entries}");
        Print(context.Report, report.Attachments, $", {report.Attachments.Count(file => file.New > 0)} with new pieces");
        DamageCheck.Warn(context.Report, node.Journal, report.Objects.Select(o => o.Id));
        if (report.Stopped is not { } cause) return ExitCode.Ok;
        var (code, message) = cause is InvalidDataException ? (ExitCode.Failed, cause.Message) : Failure.Of(cause);
        throw new CommandException(code, $"{message}. The listed entries are stored. Import the archive again, or an intact copy, to add the rest");
    }

    public static async Task<int> ExportAsync(
        ParseResult parsed, CommandContext context, string path, IReadOnlyList<string> objects, bool withAttachments, bool acceptsLoss,
        CancellationToken cancel)
    {
        await using var node = await context.OpenOfflineAsync();
        var names = new ObjectNames(node.Journal);
        ContentHash[] ids = [.. objects.Select(names.Resolve)];
        var report = await DamageCheck.RetryOnNewDamageAsync(node.Journal, () =>
        {
            if (!acceptsLoss) DamageCheck.Check(context.Report, node.Journal, ids, isAccepted: false);
            return ArchiveFiles.ExportCheckedAsync(node, ids, path, withAttachments, CallerContext.Progress<long>(parsed, "entries"), CheckDraft, cancel);
        });
        foreach (var o in report.Objects) Print(context.Report, o, $"{o.Entries} entries in {Path.GetFileName(path)}");
        Print(context.Report, report.Attachments, $" in {Path.GetFileName(path)}");
        if (report.IncompleteAttachments == 0) return ExitCode.Ok;
        string lack = $"the archive lacks {AttachmentNames.CountText(report.IncompleteAttachments)}, wholly or in part: run 'hhs fetch OBJECT --all' first";
        if (!acceptsLoss) throw new CommandException(ExitCode.Failed, $"{lack}, or add --accept-loss");
        context.Report.Warn(lack);
        return ExitCode.Ok;

        // Checks the written archive's objects for damaged entries.
        // The earlier check is not enough: the archive also includes referenced objects, and the export may have found new damage while reading.
        void CheckDraft(ArchiveReport draft) =>
            DamageCheck.Check(context.Report, node.Journal, draft.Objects.Concat(draft.Attachments).Select(o => o.Id), acceptsLoss);
    }

    // Prints one line for all attachments, because there can be thousands and they have no names in the archive.
    private static void Print(Report output, IReadOnlyList<ArchivedObject> files, string suffix)
    {
        if (files.Count == 0) return;
        output.Write(
            () => new JsonObject { ["attachments"] = files.Count, ["new"] = files.Count(file => file.New > 0) },
            () => AttachmentNames.CountText(files.Count) + suffix);
    }

    private static void Print(Report output, ArchivedObject o, FormattableString suffix) => output.Write(
        () => new JsonObject { ["object"] = o.Id.ToString(), ["name"] = o.Name, ["entries"] = o.Entries, ["new"] = o.New },
        () => $"{o.Id}  {(o.Name is null ? "" : Report.Visible(o.Name) + "  ")}{suffix.ToString(CultureInfo.InvariantCulture)}");
}
