namespace Hhs.Cluster.Tests.Journal;

public sealed class StoredEventSerializerTests
{
    // The store's actor system inherits the app's configuration, and with it the cluster's serializers. Each stored event has the identifier.
    [Fact]
    public void Stored_events_keep_their_serializer_id_and_it_differs_from_that_of_cluster_messages()
    {
        using var database = new AkkaSqlite();
        using var journal = new JournalSystem(database.Settings.In(database.Settings.Config.WithFallback(ClusterNode.Reference)));
        var serialization = journal.System.Serialization;
        var stored = new StoredEvent("any", [1]);

        Assert.Equal(4843, serialization.FindSerializerFor(stored).Identifier);
        Assert.NotEqual(4843, serialization.FindSerializerForType(typeof(Hhs.Actors.ISingletonMessage)).Identifier);
        Assert.IsType<StoredEvent>(serialization.Deserialize(stored.Bytes, 4843, stored.Manifest));
    }
}
