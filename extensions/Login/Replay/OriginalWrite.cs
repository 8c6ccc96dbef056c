using Hhs.Model.Types.Record;

namespace Hhs.Login;

/// <summary>The entries that a replay reads as one write: a single entry, or the parts of a map's transaction.</summary>
internal sealed class OriginalWrite
{
    private readonly ReplicatedObject _source;
    private readonly List<int> _entries;
    private readonly (int Entry, WriteIntent Intent)[] _intents;

    public OriginalWrite(ReplicatedObject source, IReplayRules rules, int first)
    {
        (_source, _entries) = (source, source is ReplicatedRecord ? TransactionPart.From(source.Scope, first) : [first]);
        _intents = [.. _entries.SelectMany(entry => rules.Read(source, entry), (entry, intent) => (entry, intent))];
        Intents = Array.ConvertAll(_intents, each => each.Intent);
    }

    public IReadOnlyList<WriteIntent> Intents { get; }

    /// <summary>Returns the part before an entry, or null if the entry continues no transaction.</summary>
    public static int? PartBefore(ReplicatedObject source, int entry) => source is ReplicatedRecord ? TransactionPart.Before(source.Scope, entry) : null;

    /// <summary>Returns the intents with their marks for a replay at the writer's present version.</summary>
    public IReadOnlyList<WriteIntent> MarkedBy(UnseenValues unseen) => Array.ConvertAll(_intents, each => unseen.Mark(each.Entry, each.Intent));

    public List<ItemStep> ReadSteps() => Intents is [{ IsInTransaction: true }, ..] ? TransactionSteps.Read([.. _entries.Select(_source.Scope.PayloadOf)]) : [];
}
