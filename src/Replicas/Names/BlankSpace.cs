using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>Recognizes the space that an app creates by opening a new name without rules. It gives its name to the space that the app meant.</summary>
internal static class BlankSpace
{
    /// <summary>Returns true for a space that the device has created without rules or permissions, and that nobody has written to.</summary>
    public static bool Is(ContentHash id, IJournal journal, PublicKey device)
    {
        if (!journal.TryGetSummary(id, out var stored) || stored.EntryCount != 1) return false;
        if (journal.QuarantinedOf(id) > 0) return false;
        if (!journal.TryReadPayload(id, id, out var bytes) || !LiteralReader.TryRead(bytes.Span, out var create, out _)) return false;
        if ((create as Literal.Map)?.Text("seed") is not { } seed) return false;
        return create.Equals(SpacePayloads.Create(new() { Seed = seed, Creators = [device] }));
    }
}
