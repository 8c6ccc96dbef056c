using System.Runtime.CompilerServices;
using Hhs.Model.Types.Members;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Actors.Spaces;

/// <summary>An immutable operation on a member of a space. Its payloads are built when the transaction is written.</summary>
public sealed class SpaceOperation
{
    // These are no field, because serializers copy all fields, and only this process needs them.
    private static readonly ConditionalWeakTable<Edit, Literal.Map> LocalCounters = [];
    // The edit is data rather than a delegate, because it must be serializable: in a cluster it is sent to the node that runs the space.
    private readonly Edit _edit;

    internal SpaceOperation(ContentHash member, Edit edit) => (Member, _edit) = (member, edit);

    /// <summary>
    /// The id of the member that the operation changes.
    /// It is <c>default</c> if the operation changes a counter of a <c>CountersMember</c> that has not been created yet.
    /// </summary>
    public ContentHash Member { get; }

    /// <summary>The edit to apply to the member.</summary>
    internal Edit Change => _edit;

    /// <summary>Builds the payloads from the member's state at the version on which the transaction is written.</summary>
    /// <exception cref="ArgumentException">The operation is not possible in that state.</exception>
    internal IEnumerable<Literal.Map> Make(MemberState state) => _edit.Make(state);

    internal static SpaceOperation Of(ContentHash member, Literal.Map payload) => new(member, new FixedPayload(payload));

    /// <summary>Creates an operation on a counter of an item in a group. A missing counter has the value <paramref name="start"/>.</summary>
    internal static SpaceOperation Of(ContentHash member, Literal.Map payload, string counter, Literal start)
    {
        var edit = new FixedPayload(payload);
        LocalCounters.Add(edit, Literal.Map.Of((counter, start)));
        return new(member, edit);
    }

    /// <summary>Creates an operation that sets a counter of an item in a group.</summary>
    /// <remarks>A record's payload is translated before it is written, so it can carry the counter's name to any node. Earlier ones ignore that.</remarks>
    internal static SpaceOperation SetCounter(ContentHash member, string key, string counter, Literal value) =>
        Of(member, RecordPayloads.Set((ItemLayout.Field(key, counter), value)).With(CountersKey, Literal.Map.Of((counter, 0))));

    /// <summary>Creates an operation that takes indices. The indices refer to the state before the transaction.</summary>
    internal static SpaceOperation WithIndices(ContentHash member, string word, params Literal[] arguments) => new(member, new InWords(word, arguments));

    internal abstract record Edit
    {
        /// <summary>Returns the counters of the item in a group. See <see cref="TransactionDraft.Add"/>.</summary>
        public virtual Literal.Map Counters() => Literal.Map.Empty;

        /// <summary>Returns true if the edit adds to a number of an item in a group.</summary>
        public virtual bool IsIncrement() => false;

        public abstract IEnumerable<Literal.Map> Make(MemberState state);

        /// <summary>Builds the operation for a map of a group.</summary>
        /// <exception cref="ArgumentException">Such a map has no operation of this kind.</exception>
        public virtual Literal.Map MakeForGroup(Func<string, Literal.Map?> findItem) =>
            throw new ArgumentException("rules declare only maps, and this is no operation on an item");
    }

    private sealed record FixedPayload(Literal.Map Payload) : Edit
    {
        public override Literal.Map Counters() =>
            LocalCounters.TryGetValue(this, out var counters) ? counters : Payload[CountersKey] as Literal.Map ?? Literal.Map.Empty;

        public override bool IsIncrement() => Payload.Text("action") == "increment";

        public override IEnumerable<Literal.Map> Make(MemberState state) => [Payload];

        public override Literal.Map MakeForGroup(Func<string, Literal.Map?> findItem) => TransactionPayloads.FromRecordOperation(Payload);
    }

    private sealed record InWords(string Word, Literal[] Arguments) : Edit
    {
        public override IEnumerable<Literal.Map> Make(MemberState state) =>
            state is ReplayedState { Object: var member } replayed && member.Description?.Operation(Word) is { } operation
                ? operation.Make(Arguments, member, replayed.Version) : throw new ArgumentException("the member is of another type");
    }

    private const string CountersKey = "counters";
}
