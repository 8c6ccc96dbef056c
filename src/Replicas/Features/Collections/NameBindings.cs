using System.Collections.Concurrent;
using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>The binding of each local name that has been opened.</summary>
internal class NameBindings
{
    private readonly ConcurrentDictionary<string, NameBinding> _opened = new(StringComparer.Ordinal);

    /// <summary>Points a name at an object. The task completes when the subscribers of the previous object have been notified.</summary>
    public virtual (NameBinding Binding, Task Notified) Bind(string name, ObjectHandle found)
    {
        var binding = _opened.GetOrAdd(name, _ => new(found));
        return (binding, binding.MoveToAsync(found));
    }
}
