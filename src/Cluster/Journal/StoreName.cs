using System.Security.Cryptography;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Cluster;

/// <summary>The random name by which the nodes of a cluster check that they share one store.</summary>
internal static class StoreName
{
    /// <summary>Returns the store's name, and names a new store. Nodes that call this together get the same name, however slow they are.</summary>
    /// <remarks>It blocks while it calls the store.</remarks>
    public static string ReadOrCreate(IJournal journal) =>
        Convert.ToHexString(FirstSetting.ReadOrCreate(journal, StoreKeys.ClusterStore, () => RandomNumberGenerator.GetBytes(NameBytes)).Span);

    private const int NameBytes = 16;
}
