namespace Hhs.Groups;

/// <summary>Computes each base again from this device's own state, and remembers those that differ. The device keeps its state either way.</summary>
internal sealed class BaseChecker(GroupLogs logs, BaseLoader loader)
{
    private (GroupState? State, byte[]? Key, EncryptedBase? Base) _computed;

    /// <summary>The bases of the line that differ from this device's state.</summary>
    public IEnumerable<Decision> Disputed => logs.Roster.Bases.Where(IsDisputed);

    public bool IsDisputed(Decision sealedBase) => logs.Diary.Find(Note.CheckedBase, sealedBase.Id) is { Span: [0, ..] };

    /// <summary>Checks the new bases of the chapter that the device is reading.</summary>
    public void Check(Chapter chapter, GroupState start, byte[]? key)
    {
        foreach (var sealedBase in chapter.Bases.Where(each => each.Id != loader.Origin?.Seal && NeedsCheck(each, key)))
        {
            if (key is null && chapter.End is null) return;
            var own = key is null ? null : Compute(start, key);
            bool isTrue = own?.File == ((DecisionDetail.Based)sealedBase.Detail!).File;
            logs.Diary.Put(Note.CheckedBase, sealedBase.Id, new FieldWriter().Flag(isTrue).Fixed(isTrue ? [] : key).ToArray());

            // The device can then serve the base to a newcomer without ever downloading it.
            if (isTrue) logs.Files.Add(own!);
        }
        if (chapter.Bases.Count > 0) _computed = default;
    }

    public EncryptedBase Compute(GroupState start, byte[] key)
    {
        if (!ReferenceEquals(_computed.State, start) || _computed.Key != key) _computed = (start, key, BaseCipher.Encrypt(BaseCodec.Write(start), key));
        return _computed.Base!;
    }

    // After a fork, the device may have compared with the key of a branch that a takeover has undone.
    private bool NeedsCheck(Decision sealedBase, byte[]? key) =>
        logs.Diary.Find(Note.CheckedBase, sealedBase.Id) is not { } note || (IsDisputed(sealedBase) && !note.Span[1..].SequenceEqual(key));
}
