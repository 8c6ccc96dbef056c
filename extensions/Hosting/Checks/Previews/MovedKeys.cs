using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Record;

namespace Hhs.Hosting;

/// <summary>Finds the item that an unvalidated entry of a backlog moves in a list. An earlier entry of the backlog may have inserted its key.</summary>
internal sealed class MovedKeys(ReplicatedRecord record)
{
    private readonly Dictionary<ContentHash, Literal.Map> _updates = [];

    /// <summary>Reads the backlog's next <c>update</c> operation. Returns the key that it moves, or null if it is no move.</summary>
    public string? Read(ContentHash entry, Literal.Map operation)
    {
        if (operation[Update] is not Literal.Map update) return null;
        _updates[entry] = update;
        if (RunOperation.TryRead(GuardedObject.WithoutEnvelope(update), Keys) is not RunOperation.Move { Element: var element }) return null;
        var insert = record.Scope.Log.TryIndex(element.Entry, out int index)
            ? record.Scope.PayloadOf(index)[Update] as Literal.Map
            : _updates.GetValueOrDefault(element.Entry);
        return insert?[Keys] is Literal.Array keys && element.Offset < keys.Items.Length ? (keys.Items[element.Offset] as Literal.String)?.Value : null;
    }

    private const string Update = "updatePayload", Keys = "items";
}
