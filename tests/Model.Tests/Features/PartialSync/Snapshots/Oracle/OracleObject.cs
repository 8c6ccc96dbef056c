using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Tests.Types.Space;

namespace Hhs.Model.Tests.States.Oracle;

/// <summary>One operation on one object, its creation included.</summary>
/// <param name="Name">What its elements are named after: the entry, or of a transaction's operation its id.</param>
/// <param name="Entry">The entry that it is in.</param>
/// <param name="Author">Who wrote it, empty where nobody is named.</param>
/// <param name="Payload">The operation itself, out of whatever is around it.</param>
/// <param name="SeesAll">Whether it acts as if its author had seen all before it: those of transactions.</param>
/// <param name="Counts">Whether its author may.</param>
internal sealed record OracleOperation(ContentHash Name, ContentHash Entry, string Author, Literal.Map Payload, bool SeesAll = false, bool Counts = true)
{
    public string Action => Payload.Text("action")!;
}

/// <summary>An object as the list of what was done to it, each after what it had seen; the first one made it.</summary>
/// <param name="Graph">The log.</param>
/// <param name="Operations">What was done.</param>
/// <param name="IsInSpace">Whether it is a member of a space, or in one.</param>
internal sealed record OracleObject(OracleGraph Graph, IReadOnlyList<OracleOperation> Operations, bool IsInSpace = false)
{
    /// <summary>What was done to the member of a space that the object is, or is nested in.</summary>
    public IReadOnlyList<OracleOperation> OfMember { get; private init; } = Operations;

    public Literal.Map Create => Operations[0].Payload;

    public string TypeId => Create.Text("type")!;

    public IEnumerable<OracleOperation> Counted => Operations.Where(o => o.Counts);

    /// <summary>Those of some operations that no other of them supersedes.</summary>
    public List<OracleOperation> Maximal(IEnumerable<OracleOperation> some)
    {
        var all = some.ToList();
        return [.. all.Where((earlier, i) => !all.Skip(i + 1).Any(later => HasSeen(later, earlier)))];
    }

    /// <summary>Whether an operation has seen one that comes before it in the list.</summary>
    public bool HasSeen(OracleOperation later, OracleOperation earlier) => later.SeesAll || Graph.IsBefore(earlier.Entry, later.Entry) || (IsReplayed && HasSeenThroughTransaction(later, earlier));

    // docs/protocol/spaces.md#verdicts: of members that are replayed.
    private bool HasSeenThroughTransaction(OracleOperation later, OracleOperation earlier) =>
        OfMember.SkipWhile(o => o.Name != earlier.Name).Skip(1).Any(o => o.SeesAll && Graph.IsBefore(o.Entry, later.Entry));

    private bool IsReplayed => IsInSpace && (OfMember[0].Payload.Has("contentType") || OfMember[0].Payload.Text("type") is "hhs-actors/log_v1" or "hhs-actors/sequence_v1" or "hhs-actors/text_v1");

    /// <summary>The object that an operation of this one put into it.</summary>
    public OracleObject Nested(ContentHash id)
    {
        var made = Operations.First(o => o.Name == id && o.Action == "add");
        return this with
        {
            Operations = [made with { Payload = (Literal.Map)made.Payload["element"]! }, .. Operations
                .Where(o => o.Action == "update" && o.Payload.Text("elementHash") == id.ToString())
                .Select(o => o with { Payload = (Literal.Map)o.Payload["updatePayload"]! })],
        };
    }
}
