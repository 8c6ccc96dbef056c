using System.Text;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Tests.Types;
using Hhs.Model.Types;

namespace Hhs.Model.Tests.States;

/// <summary>States as tests look at them.</summary>
internal static class StateText
{
    /// <summary>The values of a collection's items, in their order; none where it is not there.</summary>
    public static string[] Values(this MemoryReplica replica, string collection) => [.. replica.Items(collection).Select(item => Encoding.UTF8.GetString(item.Value.Span))];

    /// <summary>The items of a collection whose keys are text, in their order: key, equals sign, value.</summary>
    public static string[] Keyed(this MemoryReplica replica, string collection) =>
        [.. replica.Items(collection).Select(item => $"{Encoding.UTF8.GetString(item.Key.Span)}={Encoding.UTF8.GetString(item.Value.Span)}")];

    /// <summary>The same where the keys are hashes.</summary>
    public static string[] Hashed(this MemoryReplica replica, string collection) =>
        [.. replica.Items(collection).Select(item => $"{ContentHash.FromDigest(item.Key.Span)}={Encoding.UTF8.GetString(item.Value.Span)}")];

    public static StateItem[] Items(this MemoryReplica replica, string collection)
    {
        if (replica.Replica.Object!.StateAt(replica.Log.FrontierVersion).FirstOrDefault(each => each.Name == collection) is not { } found) return [];
        StateItem[] items = [.. found.Items()];
        if (found.IsKeyed) Array.Sort(items, (one, other) => one.Key.Span.SequenceCompareTo(other.Key.Span));
        return items;
    }

    /// <summary>Everything in a state, as one can compare it and read the difference.</summary>
    public static string Story(ReplicatedObject obj, DagVersion at)
    {
        var state = ObjectState.Of(obj, at);
        return string.Join('\n', state.Collections.Select(name =>
        {
            var collection = obj.StateAt(at).First(each => each.Name == name);
            return $"{name}: {string.Join(' ', collection.Items().Select(item => $"{Convert.ToHexString(item.Key.Span)}={Encoding.UTF8.GetString(item.Value.Span)}").Order(StringComparer.Ordinal))}";
        }));
    }
}
