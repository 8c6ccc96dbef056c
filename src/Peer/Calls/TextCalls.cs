using Hhs.Actors.Node;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Text;
using static Hhs.Peer.PageCall;

namespace Hhs.Peer;

/// <summary>Handles the calls that a text editor in a web page makes for edits and cursor positions.</summary>
internal static class TextCalls
{
    public static readonly IReadOnlyList<PageCall> All =
    [
        // Retrying is safe: each edit carries a random id ('stamp'), by which an edit that was already applied is recognized.
        Idempotent("text.edit", EditAsync),
        Idempotent("text.cursor", CursorAsync),
        Idempotent("text.indexOf", IndexOfAsync),
    ];

    public static string MarkOf(CallArguments call) =>
        Stamp.IsMark(call.Text("stamp")) ? call.Text("stamp") : throw CallArguments.InvalidArgument("stamp", "is to be 6 random bytes in Base64");

    private static async Task<Literal> EditAsync(CallArguments call)
    {
        var shown = call.RequiredVersion("at");
        string mark = MarkOf(call);
        TextSplice[] splices = [.. call.List("splices").Select(splice => ParseSplice(call, splice))];
        var text = new TextHandle(await call.GetObjectAsync().ConfigureAwait(false));
        var edit = await text.EditAsync(shown, splices, call.Has("length") ? call.Number("length") : null, mark, default).ConfigureAwait(false);
        return Literal.Map.Of(
            ("written", CallResults.Version(edit.Written)),
            ("version", CallResults.Version(edit.Version)),
            ("splices",
                CallResults.List(edit.Splices.Select(s => (Literal)Literal.Map.Of(("index", s.Index), ("removed", s.Removed), ("inserted", s.Inserted))))));
    }

    private static TextSplice ParseSplice(CallArguments call, Literal splice)
    {
        var fields = new CallArguments(call.Peer, splice as Literal.Map ?? throw CallArguments.InvalidArgument("splices", "is to be an array of objects"));
        return new(fields.Number("index"), fields.Number("removed", 0), fields.TextOrNull("inserted") ?? "");
    }

    private static async Task<Literal> CursorAsync(CallArguments call)
    {
        var text = new TextHandle(await ShownVersions.GetObjectAsync(call).ConfigureAwait(false));
        var (element, side) = await text.CursorAsync(call.Number("index"), call.Flag("stickToNext"), default).ConfigureAwait(false);
        Literal letter = side == TreeSide.Left ? "L" : "R";
        return element is { } id ? CallResults.List([CallResults.Of(id.Entry), id.Offset, letter]) : CallResults.List([letter]);
    }

    // Converts cursors into indices in the text. The cursors come from other users, so they may be malformed.
    // A malformed cursor gets the index null instead of failing the call, so that the other cursors are still shown.
    private static async Task<Literal> IndexOfAsync(CallArguments call)
    {
        var text = new TextHandle(await ShownVersions.GetObjectAsync(call).ConfigureAwait(false));
        int?[] indices = await text.FindAllAsync([.. call.List("cursors").Select(ParseCursor)], default).ConfigureAwait(false);
        return CallResults.List(indices.Select(index => index is { } found ? found : CallResults.Null));
    }

    private static SequenceCursor ParseCursor(Literal cursor)
    {
        if (cursor is not Literal.Array { Items: [.. var position, Literal.String { Value: "L" or "R" } letter] }) return InvalidCursor;
        var side = letter.Value == "L" ? TreeSide.Left : TreeSide.Right;
        if (position.Length == 0) return new(null, side);
        return ElementId.TryRead(new Literal.Array([.. position]), out var element) ? new(element, side) : InvalidCursor;
    }

    // The substitute for a malformed cursor. It never resolves to an index, because it points to an entry whose hash is all zeros, and no such entry exists.
    private static readonly SequenceCursor InvalidCursor = new(default(ElementId), TreeSide.Left);
}
