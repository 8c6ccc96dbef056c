using System.Globalization;
using System.Text;
using Hhs.Actors.Journal;
using Hhs.Login;
using Hhs.Model.Types.Authority;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Applies a collection's present permissions to a generation that a device has brought back.</summary>
/// <remarks>
/// The restored server may have revoked keys in the old object, and the returned one still lets those write.
/// The change waits for the recovery's end, because it voids those keys' saved writes that have not come back yet.
/// </remarks>
internal sealed class ReturnedPermissions(ILoginHost host)
{
    /// <summary>Notes a generation. Call it before the name moves there, so that a crash cannot skip the change.</summary>
    public void Add(string name, long generation) =>
        host.Journal.PutSetting($"{ServerKeys.ReturnedGeneration}{GenerationStore.HashOf(name)}/{generation}", Encoding.UTF8.GetBytes($"{generation} {name}"));

    /// <summary>Returns true if a generation of the collection is noted.</summary>
    public static bool IsPending(IJournal journal, string name) => journal.Settings($"{ServerKeys.ReturnedGeneration}{GenerationStore.HashOf(name)}/").Any();

    /// <summary>Returns the noted generations, each with the key of its record.</summary>
    public List<(string Key, string Name, long Generation)> ReadAll() =>
    [
        .. from setting in host.Journal.Settings(ServerKeys.ReturnedGeneration)
           let parts = Encoding.UTF8.GetString(setting.Value.Span).Split(' ', 2)
           select (setting.Key, parts[1], long.Parse(parts[0], CultureInfo.InvariantCulture)),
    ];

    /// <summary>Applies the permissions, unless the name has not moved yet, or a recovery is running.</summary>
    public Task ApplyAsync(string key, string name, long generation) => WritePermissions.RetryIfReplacedAsync(async () =>
    {
        if (host.RegistrationOf(name) is null) return;
        var found = await host.FindAsync(name).ConfigureAwait(false);
        if (found.Generation.Number < generation || !host.Recovery.Policy.MayEndRight()) return;
        if (found.Id is { } id)
        {
            await (await host.OpenAsync(id).ConfigureAwait(false)).AdvanceReferenceAsync().ConfigureAwait(false);
            ReportVoided(name, id);
        }
        host.Journal.PutSetting(key, null);
    });

    // The restored server's revocations are concurrent with the returned generation's grants. So they also void the writes that precede them.
    private void ReportVoided(string name, ContentHash id)
    {
        if (!new StoredObjectLoader(host.Journal).TryGet(id, out var stored) || stored is not GuardedObject { Authority: { } authority } source) return;
        var (log, counts, replays) = (source.Scope.Log, authority.Counts(source.Scope.Log.FrontierVersion), new AcceptedReplays(source));
        var voided = new SortedSet<int>();
        foreach (int revocation in authority.RevisingAdvances(DagVersion.Empty, log.FrontierVersion))
        {
            var before = log.VersionOf(log.PrevOf(revocation));
            var counted = authority.Counts(before);
            voided.UnionWith(log.EntriesIn(before).Where(entry => !counts(entry) && counted(entry)));
        }
        voided.RemoveWhere(entry => replays.EntriesOfWrite(entry).Any(counts));
        LostWriteFindings.Report(host.Recovery, name, [.. WriteListing.Describe(source, voided)], Revoked);
    }

    private const string Revoked = "the restored server had revoked its key. Its author's device repeats it if she has kept her right";
}
