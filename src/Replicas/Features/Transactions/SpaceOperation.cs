using Hhs.Model.Json;
using Hhs.Model.Types.Members;

namespace Hhs.Actors.Spaces;

/// <summary>Operation on a member of a space, whose payloads are made when it is its turn. Immutable.</summary>
public sealed class SpaceOperation
{
    // Data, and no function: in a cluster the space can be at another node.
    private readonly Edit _edit;

    internal SpaceOperation(ContentHash member, Edit edit) => (Member, _edit) = (member, edit);

    /// <summary>The member's id; the default for a key's counter that the space does not have yet.</summary>
    public ContentHash Member { get; }

    /// <summary>The change that it makes to the member.</summary>
    internal Edit Change => _edit;

    /// <summary>The payloads, from the member's state at the version that is written on.</summary>
    /// <exception cref="ArgumentException">It cannot be done there.</exception>
    internal IEnumerable<Literal.Map> Make(MemberState state) => _edit.Make(state);

    internal static SpaceOperation Of(ContentHash member, Literal.Map payload) => new(member, new FixedPayload(payload));

    /// <summary>An operation on places, which are meant as they are before the transaction.</summary>
    internal static SpaceOperation OnPlaces(ContentHash member, string word, params Literal[] arguments) => new(member, new InWords(word, arguments));

    internal abstract record Edit
    {
        public abstract IEnumerable<Literal.Map> Make(MemberState state);
    }

    private sealed record FixedPayload(Literal.Map Payload) : Edit
    {
        public override IEnumerable<Literal.Map> Make(MemberState state) => [Payload];
    }

    private sealed record InWords(string Word, Literal[] Arguments) : Edit
    {
        public override IEnumerable<Literal.Map> Make(MemberState state) =>
            state is ReplayedState { Object: var member } replayed && member.Description?.Operation(Word) is { } operation
                ? operation.Make(Arguments, member, replayed.Version) : throw new ArgumentException("the member is of another type");
    }
}
