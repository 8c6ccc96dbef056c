using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Node;

/// <c>hhs claim</c>: signs a snapshot of an object, or checks a signed snapshot against the local full copy.
internal static class ClaimCommand
{
    private static readonly Option<string?> Check = Options.Path("--check", "FILE",
        "Check the signed snapshot in this file ('-': standard input) against the full copy here");

    private static readonly Option<string?> Content = new("--check-content") { Hidden = true };

    public static Command Make()
    {
        var target = ObjectCommand.ObjectArgument();
        var held = new Option<bool>("--held")
        {
            Description = "For a partial copy: show the signed snapshot that it relies on, so that a full copy can check it",
        };
        var prepare = PreparedCommand.ReadFile(Check, Content, ReadSnapshotText);
        var accept = DamageCheck.AcceptOption();
        var command = new PreparedCommand("claim", "Sign a snapshot of an object for partial copies, or check one", prepare)
        {
            target, held, Check, Content, accept,
        };
        command.SetAction(async (parsed, cancel) =>
        {
            var context = new CommandContext(parsed);
            var claim = parsed.GetValue(Check) is { } path ? Read(parsed.GetValue(Content)!, path) : null;
            if (claim is not null && parsed.GetValue(held)) throw CommandException.BadInput("give either --check or --held, not both");
            await using var node = await context.OpenOfflineAsync();
            var id = new ObjectNames(node.Journal).Resolve(parsed.GetValue(target)!);
            NotForGroups.Claim.Check(node.Journal, id);
            if (parsed.GetValue(held))
            {
                if (new StoredPart(node.Journal, id).Head?.Claim is not { } snapshot)
                    throw new CommandException(ExitCode.Refused, $"object {id} is a full copy, and relies on no signed snapshot");
                Show(context.Report, snapshot);
                return ExitCode.Ok;
            }
            if (claim is not null && claim.Head.Object != id) throw CommandException.BadInput($"the snapshot is of object {claim.Head.Object}, not of {id}");
            var handle = await node.OpenAsync(id, cancel);
            if ((await handle.StatusAsync(cancel)).Part is not null)
            {
                string orHeld = claim is null ? ". --held shows the snapshot that this copy relies on" : "";
                throw new CommandException(ExitCode.Refused, $"object {id} is a partial copy here: sign or check snapshots on a full copy{orHeld}");
            }
            DamageCheck.Check(context.Report, node.Journal, [id], isAccepted: claim is not null || parsed.GetValue(accept));
            if (claim is not null) return await CheckAsync(context.Report, node, handle, claim, cancel);
            Show(context.Report, await node.Parts.SignSnapshotAsync(handle, cancel));
            return ExitCode.Ok;
        });
        return command;
    }

    private static string ReadSnapshotText(string path)
    {
        try
        {
            string text = path == "-" ? Console.In.ReadToEnd() : InputText.ReadFile(path);
            return text.Length <= Limits.PayloadBytesMax ? text.Trim() : throw CommandException.BadInput($"{path} is larger than any signed snapshot");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw CommandException.BadInput($"the signed snapshot cannot be read: {failure.Message}");
        }
    }

    private static SignedSnapshot Read(string text, string path)
    {
        string name = path == "-" ? "standard input" : path;
        if (!LiteralReader.TryRead(Encoding.UTF8.GetBytes(text), out var literal, out _))
            throw CommandException.BadInput($"{name} has no signed snapshot: expected the line that 'hhs claim OBJECT --json' prints");
        if (SignedSnapshot.TryRead(literal, out var claim, out var why)) return claim;
        if (why.Code == RejectCode.BadSignature) throw CommandException.BadInput($"{name}: the signature is not the author's, so the snapshot proves nothing");
        throw CommandException.BadInput($"{name} has no signed snapshot: {why.Detail}");
    }

    private static async Task<int> CheckAsync(Report report, HhsNode node, ObjectHandle handle, SignedSnapshot claim, CancellationToken cancel)
    {
        StateHead local;
        try
        {
            local = await handle.AskAsync<StateHead>(new StateMessages.GetHead(), claim.Head.Tips, cancel);
        }
        catch (HhsException missing) when (missing.Why.Code == RejectCode.InvalidOperation)
        {
            throw CommandException.NotFound($"the version of that snapshot is not here: 'hhs join {handle.Id} --peer ... --until-synced' may download it");
        }
        var (author, claimed, actual) = (claim.Author.KeyId, claim.Head.Root, local.Root);
        bool isTrue = claimed == actual;
        // The signed snapshot contradicts the local log. Store it as evidence, so that this node no longer trusts its signer.
        if (!isTrue) FalseClaims.Add(node.Journal, claim);
        report.Write(
            () => new JsonObject
            {
                ["isTrue"] = isTrue,
                ["author"] = author.ToString(),
                ["claimed"] = claimed.ToString(),
                ["root"] = actual.ToString(),
                ["entries"] = local.Entries,
            },
            () => isTrue
                ? $"true: {author} signed the state that the log here gives, {actual} with {local.Entries} entries"
                : $"""
                FALSE: {author} signed a state that the log does not give at that version. This node no longer trusts snapshots of this key.
                signed   {Line(claim.Head)}
                true     {Line(local)}
                """);
        return isTrue ? ExitCode.Ok : ExitCode.Failed;
    }

    private static void Show(Report report, SignedSnapshot claim) => report.Write(
        () => (JsonObject)JsonLine.From(claim.ToLiteral()),
        () => $"""
            root     {Line(claim.Head)}
            object   {claim.Head.Object}
            author   {claim.Author.KeyId}
            """);

    private static string Line(StateHead head) =>
        string.Create(CultureInfo.InvariantCulture, $"{head.Root}  {head.Entries} entries, {Report.Visible(head.TypeId)}");
}
