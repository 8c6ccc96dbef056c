using Hhs.Model.Settling;
using Hhs.Model.Types.Space;

namespace Hhs.Model;

/// <summary>The parts in which a space with signed entries and a group's maps differ. <see cref="ReplicatedSpace"/> has the rest.</summary>
internal interface ISpaceFormat
{
    string TypeId { get; }

    SpaceCreate Create { get; }

    /// <summary>The permissions in the space's own log, or null.</summary>
    SpaceAuthority? Authority { get; }

    /// <summary>Returns the parsed entry with the given number.</summary>
    SpaceEntry EntryAt(int number);

    /// <summary>Returns the key id of an entry's author.</summary>
    string AuthorOf(int entry);

    /// <summary>Returns the member with a number. The numbers are the keys of <see cref="SpaceState.Members"/>.</summary>
    MemberDefinition MemberAt(int number);

    /// <summary>Returns the number of the member with an id, or null if the id is unknown.</summary>
    int? NumberOfMember(ContentHash id);

    /// <inheritdoc cref="ReplicatedSpace.Settle"/>
    Settlement Settle(ReplicatedSpace space, DagVersion at);

    /// <summary>Returns the difference between two versions if it does not follow from the log, and otherwise null.</summary>
    SpaceDelta? GivenDelta(DagVersion start, DagVersion end) => null;

    /// <summary>Returns the latest seals that count at a version.</summary>
    IReadOnlyList<int> LatestSeals(DagVersion at);

    /// <summary>Decides whether a new entry is added to the log.</summary>
    Verdict Check(Literal.Map payload, DagVersion at);

    /// <summary>Parses a new entry. Returns null and sets the reason if it is malformed.</summary>
    SpaceEntry? Read(Literal.Map payload, DagVersion at, out Reject why);

    /// <summary>Returns the verdict on an entry that is not in the log, and the resulting state, if the entry came directly after a version.</summary>
    (SettledVerdict Verdict, SpaceState After) Preview(SpaceEntry entry, ContentHash hash, DagVersion at, SpaceState before);

    /// <summary>Returns the index tags of an entry that has passed <see cref="Check"/>.</summary>
    IEnumerable<Tag> Describe(Literal.Map payload, ContentHash entry);

    /// <summary>Returns the payload to append on top of a version.</summary>
    Literal.Map Sign(Literal.Map payload, DagVersion at, Identity.SecretKey author);

    Literal.Map PayloadOf(int entry);

    /// <summary>Returns the entries that are rolled back in the version whose only head is the given entry.</summary>
    IEnumerable<int> NotLiveAt(int entry);

    /// <summary>Returns the entries that may have made an entry break a rule, or have made its operation impossible.</summary>
    IEnumerable<int> WinnersAgainst(Settled<SpaceState> lost) => [];
}
