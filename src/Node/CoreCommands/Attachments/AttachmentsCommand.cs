using System.Text.Json.Nodes;
using Hhs.Actors.Attachments;
using Hhs.Replicas;

namespace Hhs.Node;

/// <c>hhs attachments</c>: lists the attachments that objects refer to and how much of each is stored, or deletes unreferenced attachments.
internal static class AttachmentsCommand
{
    public static Command Make()
    {
        var target = new Argument<string?>("OBJECT")
        {
            Description = "Name, id, or the first 6 or more characters of an id. Default: all your objects", Arity = ArgumentArity.ZeroOrOne,
        };
        var free = new Option<bool>("--free") { Description = "Delete the files that no object here names now. Undo does not bring them back" };
        var command = new Command("attachments", "List attached files, how much of each is here, and whether a peer has it") { target, free };
        command.SetAction(async (parsed, cancel) =>
        {
            string? name = parsed.GetValue(target);
            if (parsed.GetValue(free) && name is not null) throw CommandException.BadInput("--free deletes the files that no object names: leave OBJECT out");
            var context = new CommandContext(parsed);
            await using var store = await context.OpenStoredAsync();
            if (parsed.GetValue(free)) Print(context.Report, await store.AttachmentManager.FreeAsync(cancel));
            else Print(context.Report,
                await store.AttachmentManager.ListAsync(name is null ? null : await ResolveAsync(context.Report, store, name, "listed"), cancel));
            return ExitCode.Ok;
        });
        return command;
    }

    /// <summary>
    /// Returns the id of the named object, for a command that works on its attachments.
    /// Warns if this device cannot read the whole object, because the command may then miss some attachments.
    /// </summary>
    public static async Task<ContentHash> ResolveAsync(Report report, StoredObjects store, string name, string verb)
    {
        var handle = await ObjectCommand.OpenAsync(store, name, child: null);
        if (handle.TypeId == PrivateType.Id)
            throw new CommandException(ExitCode.Refused, $"'{name}' is end-to-end encrypted, and this device has no access, or no key yet");
        await MissingData.WarnAsync(report, store.Home, await handle.StatusAsync(), name, verb);
        return handle.Id;
    }

    /// <summary>Returns the JSON description of an attachment, without its encryption key.</summary>
    public static JsonObject Json(Attachment file) => new() { ["id"] = file.Id.ToString(), ["name"] = file.Name, ["size"] = file.Size, ["type"] = file.Type };

    private static void Print(Report report, IReadOnlyList<ListedAttachment> all)
    {
        if (report.Json)
        {
            foreach (var stored in all) report.Write(() => Json(stored), () => "");
            return;
        }
        if (all.Count > 0) report.Table(["name", "size", "here", "at a peer", "id"], all.Select(Row));
        long storedBytes = all.Sum(stored => stored.StoredBytes), size = all.Sum(stored => stored.Attachment.Size);
        Console.Out.WriteLine($"{AttachmentNames.CountText(all.Count)}; {Sizes.Text(storedBytes)} of {Sizes.Text(size)} here");
    }

    private static JsonObject Json(ListedAttachment stored)
    {
        var json = Json(stored.Attachment);
        (json["here"], json["isElsewhere"], json["isPreview"]) = (stored.StoredBytes, stored.IsElsewhere, stored.IsPreview);
        return json;
    }

    private static string[] Row(ListedAttachment stored) =>
    [
        stored.Attachment.SafeName + (stored.IsPreview ? " (preview)" : ""),
        Sizes.Text(stored.Attachment.Size),
        stored.StoredBytes == stored.Attachment.Size ? "all" : $"{100 * stored.StoredBytes / stored.Attachment.Size} %",
        stored.IsElsewhere ? "yes" : "not known",
        stored.Attachment.Id.ToString(),
    ];

    private static void Print(Report report, FreedAttachments freed) => report.Write(
        () => new JsonObject { ["freed"] = freed.Count, ["bytes"] = freed.Bytes, ["inDoubt"] = freed.InDoubt },
        () => $"deleted {AttachmentNames.CountText(freed.Count)}, {Sizes.Text(freed.Bytes)}"
            + (freed.InDoubt == 0 ? "" : $"; kept {freed.InDoubt} that an object may name which this device cannot read whole"));
}
