using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Text;

namespace Hhs.Actors.Objects;

/// <summary>Commands and queries for a text. Indexes count UTF-16 code units.</summary>
public static class TextMessages
{
    /// <summary>Inserts text before an index.</summary>
    public sealed record Insert(int Index, string Text) : ObjectCommand<ReplicatedText>
    {
        internal override Literal.Map PayloadFor(ReplicatedText target, DagVersion at) => TextPayloads.Insert(target.View(at), Index, Text);
    }

    /// <summary>
    /// Builds the payload of an insert without writing it. The payload refers to its position by character id.
    /// So the new text lands before the character that is now at <c>Index</c>, even if other edits shift that character before the payload
    /// is written.
    /// </summary>
    public sealed record PlanInsert(int Index, string Text) : ObjectQuery<ReplicatedText>
    {
        internal override object AnswerFor(ReplicatedText target, DagVersion at) => TextPayloads.Insert(target.View(at), Index, Text);
    }

    /// <summary>Builds the payloads that delete a range of text, without writing them. They identify the characters by permanent ids.</summary>
    /// <remarks>The result is a list of payloads. It has more than one if the characters came from many inserts.</remarks>
    public sealed record PlanDelete(int Index, int Count) : ObjectQuery<ReplicatedText>
    {
        internal override object AnswerFor(ReplicatedText target, DagVersion at) => TextPayloads.Delete(target.View(at), Index, Count);
    }

    /// <summary>Queries the whole text. Returns a <see cref="string"/>.</summary>
    public sealed record GetText : ObjectQuery<ReplicatedText>
    {
        internal override object AnswerFor(ReplicatedText target, DagVersion at) => target.View(at).Text;
    }

    /// <summary>Creates a cursor at an index. Returns a <see cref="SequenceCursor"/>.</summary>
    public sealed record CursorAt(int Index, bool StickToNext) : ObjectQuery<ReplicatedText>
    {
        internal override object AnswerFor(ReplicatedText target, DagVersion at) => target.View(at).CursorAt(Index, StickToNext);
    }

    /// <summary>Queries the current index of a cursor. Returns an <see cref="int"/>.</summary>
    public sealed record IndexOf(SequenceCursor Cursor) : ObjectQuery<ReplicatedText>
    {
        internal override object AnswerFor(ReplicatedText target, DagVersion at) => target.View(at).IndexOf(Cursor);
    }
}
