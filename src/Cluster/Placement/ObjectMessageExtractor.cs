using Akka.Cluster.Sharding;

namespace Hhs.Cluster;

/// <summary>Message extractor of the shard region. An entity's name is the object's id, encoded for use in actor paths.</summary>
/// <param name="shards">The number of shards.</param>
/// <param name="onForeignMessage">Called for a message that is not from Hhs.</param>
internal sealed class ObjectMessageExtractor(int shards, Action? onForeignMessage = null) : HashCodeMessageExtractor(shards)
{
    public override string? EntityId(object message)
    {
        if (message is ToEntity to) return NameOf(to.Id);
        onForeignMessage?.Invoke();
        return null;
    }

    public override object? EntityMessage(object message) => (message as ToEntity)?.Message;

    // Replace the Base64 characters '/' and '+', so that the id is safe in an actor path.
    public static string NameOf(ContentHash id) => id.ToString().Replace('/', '_').Replace('+', '-');

    public static ContentHash IdOf(string name) => ContentHash.Parse(name.Replace('_', '/').Replace('-', '+'));
}
