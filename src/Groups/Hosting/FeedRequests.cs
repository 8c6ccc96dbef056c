using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Answers the queries of feeds and histories, and turns an undo into a revert.</summary>
internal sealed class FeedRequests : IGroupRequests
{
    private readonly GroupContext _context;
    private readonly FeedReader _reader;
    private readonly UndoFinder _undos;
    private Origin? _origin;

    public FeedRequests(GroupContext context)
    {
        (_context, _reader) = (context, new(context.Replica.Parts));
        _undos = new(context.Replica.Parts, context.View, _reader);
        context.View.FindUndo = writes => _undos.Find(writes) is { } changes ? new FeedRevert(changes) { IsUndo = true } : null;
    }

    public bool TryHandle(object request, object caller)
    {
        if (request is ObjectProtocol.Apply { By: not null } or ObjectProtocol.ApplyAll { By: not null }) _undos.BeginKeeping();
        object? answer = (request as ObjectProtocol.Ask)?.Query switch
        {
            FeedQuery query => _reader.Read(query),
            PatchMessages.Lasting(var entries) => entries.Where(id => !_undos.HasUndo(id)).ToArray(),
            _ => null,
        };
        if (answer is not null) _context.Answer(caller, new ObjectProtocol.Answered(answer));
        return answer is not null;
    }

    // A new origin means that chapters were dropped, perhaps to erase their items.
    public void OnChanged()
    {
        if (_origin == _context.Replica.Parts.Loader.Origin) return;
        _origin = _context.Replica.Parts.Loader.Origin;
        _reader.Forget();
        _undos.Forget();
    }

    public void RemoveCaller(object caller) { }

    public void End(Reject why) { }
}
