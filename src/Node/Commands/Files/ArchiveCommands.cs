using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using Hhs.Files;
using Hhs.Model.Hashing;
using Hhs.Node.Output;

namespace Hhs.Node.Commands.Files;

/// <summary>Archives: written by <c>hhs export --archive</c>, taken by <c>hhs import</c>.</summary>
internal static class ArchiveCommands
{
    public static async Task<int> ImportAsync(ParseResult parsed, CommandContext context, string path, Option[] unfit, CancellationToken cancel)
    {
        if (unfit is [var option, ..])
            throw CommandException.BadInput($"{Path.GetFileName(path)} is an archive, which names its own objects: leave {option.Name} out");
        await using var node = await context.StartOfflineAsync();
        var report = await node.ImportArchiveAsync(path, Caller.Progress<long>(parsed, "entries"), cancel);
        foreach (var o in report.Objects) Tell(context.Report, o, $"{o.New} new entries of {o.Entries}");
        if (report.Stopped is not { } cause) return ExitCode.Ok;
        var (code, message) = cause is InvalidDataException ? (ExitCode.Failed, cause.Message) : Failure.Of(cause);
        throw new CommandException(code, $"{message}. The listed entries are stored. Import the archive again, or an intact copy, to add the rest");
    }

    public static async Task<int> ExportAsync(ParseResult parsed, CommandContext context, string path, IReadOnlyList<string> objects, CancellationToken cancel)
    {
        await using var node = await context.OpenOfflineAsync();
        var names = new ObjectNames(node.Journal);
        ContentHash[] ids = [.. objects.Select(names.Resolve)];
        var report = await node.ExportArchiveAsync(ids, path, Caller.Progress<long>(parsed, "entries"), cancel);
        foreach (var o in report.Objects) Tell(context.Report, o, $"{o.Entries} entries in {Path.GetFileName(path)}");
        return ExitCode.Ok;
    }

    private static void Tell(Report output, ArchivedObject o, FormattableString said) => output.Write(
        () => new JsonObject { ["object"] = o.Id.ToString(), ["name"] = o.Name, ["entries"] = o.Entries, ["new"] = o.New },
        () => $"{o.Id}  {(o.Name is null ? "" : Report.Visible(o.Name) + "  ")}{said.ToString(CultureInfo.InvariantCulture)}");
}
