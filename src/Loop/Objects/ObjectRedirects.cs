using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>Leads from the id of a replaced object to its successor, so that the app's handles keep working.</summary>
/// <remarks>The redirects are stored, because a page keeps its handles when another tab takes over the store. They never apply to peers.</remarks>
internal sealed class ObjectRedirects(IJournal journal)
{
    private Dictionary<ContentHash, ContentHash>? _targets;

    /// <summary>Raised on the event loop when the redirects may have changed.</summary>
    public event Action? Changed;

    /// <summary>Returns the id of the object that answers the calls to an id.</summary>
    public ContentHash Resolve(ContentHash id) => Targets.GetValueOrDefault(id, id);

    /// <summary>Returns the settings that lead from an object and its predecessors to a successor. Null removes the redirects.</summary>
    /// <remarks>Call <see cref="Invalidate"/> after storing them.</remarks>
    public IEnumerable<(string Name, byte[]? Value)> SettingsFor(ContentHash id, ContentHash? successor)
    {
        var sources = Targets.Where(redirect => redirect.Value == id).Select(redirect => redirect.Key);
        return (successor is null ? sources : sources.Append(id)).Select(source => (Prefix + source, successor?.ToBytes()));
    }

    public void Invalidate()
    {
        _targets = null;
        Changed?.Invoke();
    }

    private Dictionary<ContentHash, ContentHash> Targets => _targets ??= journal.Settings(Prefix)
        .ToDictionary(setting => ContentHash.Parse(setting.Key.AsSpan(Prefix.Length)), setting => ContentHash.FromDigest(setting.Value.Span));

    private const string Prefix = LoginDeviceKeys.Redirect;
}
