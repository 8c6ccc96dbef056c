using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Tests;

/// <summary>A collection's object is created at its first use. Tests that name, share or count objects need it to exist before that.</summary>
internal static class OpenedCollections
{
    extension(HhsNode node)
    {
        public async Task<IReplicatedMap<T>> MapAsync<T>(
            string name, bool isPrivate = false, JsonTypeInfo<T>? type = null, CancellationToken cancel = default) where T : notnull
        {
            var map = node.Map(name, type, isPrivate);
            await CollectionObject.OrDefaultAsync(map.GetAsync("", cancel));
            return map;
        }

        public async Task<IReplicatedList<T>> ListAsync<T>(
            string name, bool isPrivate = false, JsonTypeInfo<T>? type = null, CancellationToken cancel = default) where T : notnull
        {
            var list = node.List(name, type, isPrivate);
            await CollectionObject.OrDefaultAsync(list.Items.GetAsync("", cancel));
            return list;
        }

        public async Task<IReplicatedLog<T>> LogAsync<T>(
            string name, bool isPrivate = false, JsonTypeInfo<T>? type = null, CancellationToken cancel = default) where T : notnull
        {
            var log = node.Log(name, type, isPrivate);
            await CollectionObject.OrDefaultAsync(log.CountAsync(cancel));
            return log;
        }
    }
}
