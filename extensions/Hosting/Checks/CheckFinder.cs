using Hhs.Actors.Journal;
using Hhs.Model.Types.Capabilities;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting;

/// <summary>Finds the app's check and quota for an object that the node has loaded. The node knows only its id, while checks belong to names.</summary>
/// <remarks>It needs only the registrations and the store, so it also works before <c>MapHhs</c>, and on an instance without any socket.</remarks>
internal sealed class CheckFinder
{
    private readonly IServiceProvider _services;
    private readonly ServedName[] _checked;
    private readonly bool _isCluster;
    private readonly WriteQuota _quota;
    private readonly OlderCollectionNames _olderNames;

    private CheckFinder(IServiceProvider services, ServedName[] names, bool isCluster)
    {
        (_services, _checked, _isCluster, _quota) = (services, names, isCluster, new(services));
        _olderNames = new(name => RuleOf(name) is not null);
    }

    private HhsUsers Users => field ??= _services.GetRequiredService<HhsUsers>();

    /// <summary>Returns the finder for the node's settings.</summary>
    /// <exception cref="InvalidOperationException">A check takes a service that is not registered.</exception>
    public static FindChecks Create(IServiceProvider services, bool isCluster)
    {
        ServedName[] names = [.. services.GetServices<ServedName>().Where(served => served.IsChecked)];
        foreach (var served in names) served.Rule!.RequireServices(services);
        return new CheckFinder(services, names, isCluster).Find;
    }

    private ServerChecks Find(CheckContext context)
    {
        var target = context.Local.Replica.Object!;
        bool mayBeChecked = _checked.Length > 0 && target is not (ReplicatedCapabilities or AttachmentObject);
        var check = mayBeChecked ? CheckOf(target.Id, context.Local.Journal) : null;
        // Another instance may already run a version of the app that checks this object.
        if (check is null && _isCluster) CheckedObjects.RequireUnchecked(context);
        return new(context, new(check, _quota) { Repair = Repair, WasRestored = () => Users.Recovery?.Policy.MayHaveRecords == true });
    }

    private void Repair(MergedEntries merged) =>
        RepairReporter.RepairAndReport(_services, () => FindName(merged.Local.Replica.Id, merged.Local.Journal), merged);

    // Most collections without a check have no record of their name. Searching all names is slow, but only a finding needs it.
    private static string FindName(ContentHash id, IJournal journal) =>
        new LoginRecords(journal).NameOf(id) ?? new LocalNames(journal).All.FirstOrDefault(named => named.Id == id).Name ?? $"{id}";

    private CollectionCheck? CheckOf(ContentHash id, IJournal journal)
    {
        string? name = new LoginRecords(journal).NameOf(id) ?? _olderNames.Find(id, journal);
        return name is not null && RuleOf(name) is { } rule ? new(name, id, rule, _services) : null;
    }

    private CheckRule? RuleOf(string name) => Array.Find(_checked, served => served.Covers(name))?.Rule;
}
