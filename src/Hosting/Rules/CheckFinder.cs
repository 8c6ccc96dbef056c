using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Types;
using Hhs.Model.Types.Attachments;
using Hhs.Model.Types.Capabilities;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting;

/// <summary>Finds the app's check for an object that the node has loaded. The node knows only the object's id, while checks belong to names.</summary>
/// <remarks>It needs only the registrations and the store, so it also works before <c>MapHhs</c>, and on an instance without any socket.</remarks>
internal sealed class CheckFinder
{
    private readonly IServiceProvider _services;
    private readonly ServedName[] _checked;
    private readonly bool _isCluster;
    private ILookup<ContentHash, string>? _olderNames;

    private CheckFinder(IServiceProvider services, ServedName[] names, bool isCluster) => (_services, _checked, _isCluster) = (services, names, isCluster);

    /// <summary>Returns the finder for the node's settings, or null if no object can have a check.</summary>
    /// <exception cref="InvalidOperationException">A check takes a service that is not registered.</exception>
    public static FindCheck? Create(IServiceProvider services, bool isCluster)
    {
        ServedName[] names = [.. services.GetServices<ServedName>().Where(served => served.IsChecked)];
        foreach (var served in names) served.Rule!.RequireServices(services);
        return names.Length > 0 || isCluster ? new CheckFinder(services, names, isCluster).Find : null;
    }

    private IObjectCheck? Find(ReplicatedObject target, IJournal journal, SecretKey identity)
    {
        var records = new LoginRecords(journal);
        bool mayBeCollection = target is not (ReplicatedCapabilities or AttachmentObject);
        string? name = mayBeCollection ? records.NameOf(target.Id) ?? FindOlderName(target.Id, journal) : null;
        if (name is not null && RuleOf(name) is { } rule) return new CollectionCheck(name, target.Id, rule, records, _services);
        // Another instance may already run a version of the app that checks this object.
        return _isCluster ? CheckedObjects.RequireUnchecked(target, journal, identity) : null;
    }

    // Earlier releases stored no name under an object's id. All names are read once to find their collections.
    private string? FindOlderName(ContentHash id, IJournal journal)
    {
        _olderNames ??= new LocalNames(journal).All.Where(one => RuleOf(one.Name) is not null).ToLookup(one => one.Id, one => one.Name);
        return _olderNames[id].FirstOrDefault();
    }

    private CheckRule? RuleOf(string name) => Array.Find(_checked, served => served.Covers(name))?.Rule;
}
