using Hhs.Model.Types.Members;

namespace Hhs.Model;

/// <summary>
/// Replays the operations on one object of a space into a separate in-memory log.
/// A standalone object of the same type is opened on that log, so that the type's normal code can read it.
/// </summary>
internal sealed class MemberReplay : IPayloadSource
{
    private readonly DagLog _log = new();
    private readonly Dictionary<ContentHash, Literal.Map> _payloads = [];
    private readonly List<int> _sources = [];   // Maps an entry number of this log to the entry number in the space, or to -1 for the create entry.
    private readonly List<string?> _authors = [];

    public MemberReplay(IReplicatedType type, Literal.Map create, ContentHash id, TypeRegistry types, string? author)
    {
        Object = type.Open(new ObjectScope(id, _log, this, types, NoForeignObjects.Instance) { Authors = entry => _authors[entry] }, create);
        Append(id, create, Position.Empty, -1, author, Object.TagsOfCreate());
    }

    public ReplicatedObject Object { get; }

    /// <summary>The object state that this log currently represents. Its operations have all been replayed.</summary>
    public ReplayedState? At { get; set; }

    public Literal.Map PayloadOf(ContentHash entry) => _payloads[entry];

    /// <summary>Returns the version of this log that an operation is based on.</summary>
    public DagVersion BaseVersionOf(in MemberOperation operation)
    {
        if (operation.IsBelow is not { } isBelow) return _log.FrontierVersion;
        var below = _log.Cover(_log.FrontierVersion, TagFilter.Any, entry => _sources[entry] < 0 || isBelow(_sources[entry]));
        return _log.VersionOf([.. below]);
    }

    public Reject? Check(Literal.Map operation, DagVersion at)
    {
        if (CreatesGuardedObject(operation))
            return new(RejectCode.InvalidOperation, "an object nested in a member of a space has no authority of its own: use requires");
        return Object.Check(operation, at) switch
        {
            Verdict.Refused(var why) => why,
            Verdict.Waiting => new(RejectCode.InvalidOperation, "a member of a space waits for nothing"),
            _ => null,
        };
    }

    // Returns true if the operation creates a nested object that has its own permissions.
    // That is not allowed in a space, because the nested object would wait for a permissions object outside the space.
    private static bool CreatesGuardedObject(Literal.Map operation)
    {
        var inner = operation;
        while (inner["updatePayload"] is Literal.Map update) inner = update;
        return inner["element"] is Literal.Map create && create.Has("capabilityRef");
    }

    public void Append(in MemberOperation operation) =>
        Append(
            operation.Id,
            operation.Payload,
            _log.PositionOf(BaseVersionOf(operation)),
            operation.Entry,
            operation.Author,
            [.. Object.Describe(operation.Payload, operation.Id)]);

    private void Append(ContentHash id, Literal.Map payload, Position on, int source, string? author, IEnumerable<Tag> tags)
    {
        _payloads.Add(id, payload);
        _sources.Add(source);
        _authors.Add(author);
        _log.Append(new Header(id, on, id), [.. tags]);
    }
}
