using Hhs.Actors.Node;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Text;
using static Hhs.Peer.Calls.PageCall;

namespace Hhs.Peer.Calls;

/// <summary>Page calls for text editors: edits and cursors.</summary>
internal static class TextCalls
{
    public static readonly IReadOnlyList<PageCall> All =
    [
        Idempotent("text.edit", EditAsync),   // The stamp of an edit identifies a repetition.
        Idempotent("text.cursor", CursorAsync),
        Idempotent("text.indexOf", IndexOfAsync),
    ];

    private static async Task<Literal> EditAsync(Call call)
    {
        var shown = call.RequiredVersion("at");
        string mark = call.Text("stamp");
        if (!Stamp.IsMark(mark)) throw Call.Wrong("stamp", "is to be 6 random bytes in Base64");
        TextSplice[] typed = [.. call.List("splices").Select(splice => SpliceOf(call, splice))];
        var text = new TextHandle(await call.ObjectAsync().ConfigureAwait(false));
        var edit = await text.EditAsync(shown, typed, call.Has("length") ? call.Number("length") : null, mark, default).ConfigureAwait(false);
        return Literal.Map.Of(
            ("written", Told.Version(edit.Written)),
            ("version", Told.Version(edit.Version)),
            ("splices", Told.List(edit.Splices.Select(s => (Literal)Literal.Map.Of(("index", s.Index), ("removed", s.Removed), ("inserted", s.Inserted))))));
    }

    private static TextSplice SpliceOf(Call call, Literal splice)
    {
        var fields = new Call(call.Peer, splice as Literal.Map ?? throw Call.Wrong("splices", "is to be an array of objects"));
        return new(fields.Number("index"), fields.Number("removed", 0), fields.TextOrNothing("inserted") ?? "");
    }

    private static async Task<Literal> CursorAsync(Call call)
    {
        var text = new TextHandle(await ShownVersions.ShownAsync(call).ConfigureAwait(false));
        var (element, side) = await text.CursorAsync(call.Number("index"), call.Flag("stickToNext"), default).ConfigureAwait(false);
        Literal letter = side == TreeSide.Left ? "L" : "R";
        return element is { } id ? Told.List([Told.Of(id.Entry), id.Offset, letter]) : Told.List([letter]);
    }

    // Cursors come from other users through presence. A malformed cursor gets the index null, so that the other cursors are still shown.
    private static async Task<Literal> IndexOfAsync(Call call)
    {
        var text = new TextHandle(await ShownVersions.ShownAsync(call).ConfigureAwait(false));
        int?[] indices = await text.FindAllAsync([.. call.List("cursors").Select(CursorOf)], default).ConfigureAwait(false);
        return Told.List(indices.Select(index => index is { } found ? found : Told.Nothing));
    }

    private static SequenceCursor CursorOf(Literal cursor)
    {
        if (cursor is not Literal.Array { Items: [.. var place, Literal.String { Value: "L" or "R" } letter] }) return Nowhere;
        var side = letter.Value == "L" ? TreeSide.Left : TreeSide.Right;
        if (place.Length == 0) return new(null, side);
        return ElementId.TryRead(new Literal.Array([.. place]), out var element) ? new(element, side) : Nowhere;
    }

    // This cursor is never found, because no entry has a hash of zeros.
    private static readonly SequenceCursor Nowhere = new(default(ElementId), TreeSide.Left);
}
