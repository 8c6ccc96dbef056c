using Hhs.Actors.Objects;
using Hhs.Model.Types.Authority;
using Hhs.Replicas;
using TextPlace = Hhs.Replicas.GroupTextMessages.View;

namespace Hhs.Groups;

/// <summary>Turns the commands of a <c>TextHandle</c> into <c>text</c> operations. Source: docs/protocol/groups.md#writing-a-text.</summary>
/// <param name="view">The view.</param>
/// <param name="writer">Checks and writes the transactions.</param>
/// <param name="outbox">Tells whether the last write can still change.</param>
internal sealed class GroupTextWriter(GroupView view, ContentWriter writer, IOutbox outbox)
{
    private readonly RecentCache<(string Mark, Position? Shown), ContentHash[]> _marked = new(MarksMax);
    private readonly RecentCache<TextPlace, TextPlace> _typedIn = new(MarksMax);

    /// <summary>Returns true for the commands that <see cref="Write"/> takes.</summary>
    public bool Takes(IObjectCommand command) => command switch
    {
        GroupTextMessages.Write or ObjectMessages.At { Command: GroupTextMessages.Write } => true,
        PatchMessages.Undo(var writes) => writes.Count > 0 && writes.All(view.TextUndo.Has),
        _ => false,
    };

    public static Literal.Map TransactionOf(TextPlace place, TextOperation operation) =>
        SpacePayloads.Transact([], [(place.Map, operation.ToPayload(place.Key, place.Field))], isReviewed: true);

    /// <summary>Lets the next write to a text notify the members, because somebody has opened it anew.</summary>
    public void OnOpened(TextPlace place) => _typedIn.Remove(place);

    public ObjectProtocol.Refused? Write(IObjectCommand command, List<ContentHash> written)
    {
        try
        {
            return command switch
            {
                PatchMessages.Undo(var writes) => Undo(writes, written),
                // The later commands of a call must see the earlier ones.
                ObjectMessages.At(var shown, GroupTextMessages.Write edit) => Edit(edit, written is [.., var last] ? [last] : shown, written),
                _ => Edit((GroupTextMessages.Write)command, null, written),
            };
        }
        catch (ArgumentException mistake) when (!writer.IsChangingOutbox)
        {
            return new(Reject.Of(mistake));
        }
    }

    /// <summary>Writes rolled-back typing again. If the text has all of it by now, it writes nothing and refuses.</summary>
    public ObjectProtocol.Refused? Retry(RefusedTyping typing, Func<int, bool> isUnknown, List<ContentHash> written)
    {
        var place = new TextPlace(typing.Map.Name, typing.Key, typing.Field);
        var text = view.Texts.Present(place);
        var operation = typing.RetryOn(text, isUnknown);
        return operation.IsEmpty ? NothingLost : Add(place, view.TextIds.Number(operation, text), text, written);
    }

    private ObjectProtocol.Refused? Edit(GroupTextMessages.Write command, Position? shown, List<ContentHash> written)
    {
        string? mark = (command.Command as GroupTextMessages.Edit)?.Mark;
        if (mark is not null && _marked.Find((mark, shown)) is { } earlier)
        {
            written.AddRange(earlier);
            return null;
        }

        // The editor has lost the answer, and the group the version with its typing. It reads the text again, and repeats the edit on that.
        if (mark is not null && view.Marks?.Has(mark) == true) return view.Marks.WasOn(mark, shown) ? new(ContentRequests.UnknownVersion(view.Id)) : null;
        var (place, now) = (command.Text, view.Texts.Present(command.Text));
        if ((shown is null ? now : view.Texts.Find(place, shown)) is not { } seen) return new(ContentRequests.UnknownVersion(view.Id));
        var typed = view.TextIds.Number(OperationOf(command, seen), now);
        if (typed.IsEmpty) return null;

        // The editor may show characters that have been rolled back since. Deleting only those needs no write, but the editor needs a version.
        var fitting = seen == now ? typed : TextEdits.Fit(typed, now, seen);
        if (fitting.IsEmpty) written.Add(view.NewVersion());
        else if (Type(command, fitting, now, written) is { } refused) return refused;

        if (mark is not null)
        {
            _marked.Set((mark, shown), [written[^1]]);
            view.Marks?.Add(mark, shown);
        }
        if (shown is null) return null;
        var result = seen == now ? view.Texts.Present(place) : new TextRewriter(seen, typed).Rewrite();
        if (result is not null) view.Texts.Keep(place, [written[^1]], result, shown);
        return null;
    }

    private ObjectProtocol.Refused? Type(GroupTextMessages.Write command, TextOperation operation, SharedText before, List<ContentHash> written)
    {
        // The caller of an insert gets the id of its write, and may wait for that to be final.
        if (command.Command is TextMessages.Insert) return Add(command.Text, operation, before, written);
        var (place, shown) = (command.Text, view.Shown);
        if (TryAbsorb(place, operation) is { } joined)
        {
            writer.Replace(joined.Write, joined.Transaction, written);
            OnWritten(place, before, written[^1]);
            view.Typing = joined with { Write = written[^1] };
            return null;
        }
        var transaction = WithNonce(place, operation);
        if (Add(place, operation, before, written) is { } refused) return refused;
        view.Typing = new(written[^1], transaction, place, operation, shown);
        return null;
    }

    // Replacing a write makes the view judge all pending writes again.
    private UnsentTyping? TryAbsorb(TextPlace place, TextOperation operation)
    {
        if (view.Typing is not { } last || !outbox.IsUnsent(last.Write) || outbox.WhyNotWritable is not null) return null;
        return view.Writes.Pending.Skip(PendingMax).Any() ? null : last.With(place, operation, view.OwnAuthor);
    }

    private ObjectProtocol.Refused? Undo(IReadOnlyList<ContentHash> writes, List<ContentHash> written)
    {
        foreach (var (id, place) in view.TextUndo.LatestFirst(writes))
        {
            var text = view.Texts.Present(place);
            var operation = view.TextIds.Number(view.TextUndo.Revert(id, text), text);
            if (operation.IsEmpty) continue;
            if (Add(place, operation, text, written) is { } refused) return refused;
            view.TextUndo.OnReverted(id, written[^1], operation);
        }
        return null;
    }

    private ObjectProtocol.Refused? Add(TextPlace place, TextOperation operation, SharedText before, List<ContentHash> written)
    {
        if (writer.WriteOne(new SpaceMessages.Write(WithNonce(place, operation)), written) is { } refused) return refused;
        OnWritten(place, before, written[^1]);
        return null;
    }

    private Literal.Map WithNonce(TextPlace place, TextOperation operation) =>
        TransactionOf(place, operation).WithIf(GuardedObject.Nonce, _typedIn.Find(place) is null ? null : (Literal)GroupTransactions.TypingNonce);

    private void OnWritten(TextPlace place, SharedText before, ContentHash write)
    {
        _typedIn.Set(place, place);
        view.TextUndo.Add(write, place, TextChange.Between(before, view.Texts.Present(place)));
    }

    private static TextOperation OperationOf(GroupTextMessages.Write command, SharedText seen) => command.Command switch
    {
        GroupTextMessages.Edit(var typed, _) => TextElements.OperationOf(seen, typed),
        TextMessages.Insert(var index, [_, ..] text) => TextElements.OperationOf(seen, [new(index, 0, text)]),
        TextMessages.Insert => throw new ArgumentException("the text to insert is empty"),
        ObjectMessages.Operation(Literal.Map planned) => new TextElements(command.Text).OperationOf(planned),
        var other => throw new ArgumentException(GroupTextMessages.Unsupported(other).Detail),
    };

    private const int MarksMax = 256, PendingMax = 100;

    private static readonly ObjectProtocol.Refused NothingLost = new(new(RejectCode.InvalidOperation, "the text lacks nothing of this typing: dismiss it"));
}
