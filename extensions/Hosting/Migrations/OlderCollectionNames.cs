using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Finds the name of a checked collection in a store of an earlier release, which stored no name under the object's id.</summary>
/// <param name="isChecked">Returns true for a name that has a check. Only those names are kept in memory.</param>
internal sealed class OlderCollectionNames(Func<string, bool> isChecked)
{
    private ILookup<ContentHash, string>? _byId;

    /// <summary>Returns the object's name, or null. The first call reads all names of the store.</summary>
    public string? Find(ContentHash id, IJournal journal)
    {
        _byId ??= new LocalNames(journal).All.Where(one => isChecked(one.Name)).ToLookup(one => one.Id, one => one.Name);
        return _byId[id].FirstOrDefault();
    }
}
