using System.Globalization;
using System.Text;
using Hhs.Login;
using Hhs.Model.Types.Authority;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Reports a user's writes that have reached a collection without a check during a recovery, while she could only read it.</summary>
/// <remarks>
/// Without receipts, the server cannot tell her lost saved writes from new ones, so it takes both.
/// They are found by their place in the log, because a device can give a write any time. The caller holds the user's lock.
/// </remarks>
internal sealed class ViewerWrites(ILoginHost host, ContentHash user)
{
    private string Prefix => $"{ServerKeys.PendingRights}{user}/viewer/";

    /// <summary>Notes the length of the log when the user first opens a collection as a viewer, if she has keys that can still write.</summary>
    public void Watch(string name, ContentHash id, long entryCount)
    {
        if (host.Journal.TryGetSetting(Prefix + name, out _)) return;
        var revoked = new PendingRecords(host.Journal, user).Revocations.Where(right => right.Name == name);
        string keys = string.Join(',', new LoginRecords(host.Journal).RightsOf(user, name).Concat(revoked).SelectMany(right => right.Writers).Distinct());
        if (keys.Length > 0) host.Journal.PutSetting(Prefix + name, Encoding.UTF8.GetBytes($"{id} {entryCount} {keys} {name}"));
    }

    /// <summary>Adds the findings to the report. Call it after the user's rights have ended, so that no write follows.</summary>
    public async Task ReportAsync()
    {
        foreach (var (key, value) in host.Journal.Settings(Prefix).ToList())
        {
            string[] parts = Encoding.UTF8.GetString(value.Span).Split(' ', 4);
            var (watched, entryCount, name) = (ContentHash.Parse(parts[0]), int.Parse(parts[1], CultureInfo.InvariantCulture), parts[3]);
            if (host.RegistrationOf(name) is not null) await ReportAsync(name, watched, entryCount, parts[2].Split(',')).ConfigureAwait(false);
            host.Journal.PutSetting(key, null);
        }
    }

    private async Task ReportAsync(string name, ContentHash watched, int entryCount, string[] keys)
    {
        var found = await host.FindAsync(name).ConfigureAwait(false);
        if (WritePermissions.Find(host, name, found) is not { } permissions) return;
        // A key that is not retired has got its right back meanwhile.
        var retired = new HashSet<string?>();
        foreach (string key in keys)
        {
            if (await permissions.IsRetiredAsync(KeyId.Parse(key)).ConfigureAwait(false)) retired.Add(key);
        }
        if (retired.Count == 0 || !new StoredObjectLoader(host.Journal).TryGet(found.Id!.Value, out var stored) || stored is not GuardedObject source) return;

        var isIgnored = WriteListing.RulesFor(source).FindIgnored(source);
        var arrived = Enumerable.Range(0, source.Scope.Log.Count).Skip(source.Id == watched ? entryCount : 0);
        List<ListedWrite> writes = [.. WriteListing.Describe(source, arrived.Where(entry => retired.Contains(source.AuthorOf(entry)) && !isIgnored(entry)))];
        if (writes.Count == 0) return;
        // The record of the author outlasts her devices.
        var records = new LoginRecords(host.Journal);
        string viewer = records.UserIdOf(watched, KeyId.Parse(keys[0])) is { } userId ? $"'{userId}'" : records.DescribeUser(user, host.Options.UserId);
        string description = $"Writes of the user {viewer} have arrived during the recovery, while she could only read. "
            + $"They may be lost saved writes, or new ones. They count, unless you undo them: {writes.Count}";
        host.Recovery.Report(RecoveryFindingKind.Other, name, description, LostWriteFindings.ContentsOf(ListedWrite.InGroups(writes).First()));
    }
}
