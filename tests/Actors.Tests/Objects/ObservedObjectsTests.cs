using Akka.Actor;
using Hhs.Actors.Objects;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Protocols.Sync;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Objects;

public sealed class ObservedObjectsTests
{
    [Fact]
    public void An_object_tracks_changes_of_at_most_ObservedMax_other_objects()
    {
        using var journal = new MemoryJournal();
        var observed = new ObservedObjects(new(journal, ActorRefs.Nobody, ActorRefs.Nobody, SecretKey.Generate(SystemRandom.Instance),
            TypeRegistry.BuiltIn, SystemRandom.Instance, SyncSettings.Default, new ObjectSettings()));
        for (int i = 0; i < ObservedObjects.ObservedMax; i++) Assert.True(observed.Observe(CanonicalJson.Hash($"object {i}")));
        Assert.False(observed.Observe(CanonicalJson.Hash("one more")));
        Assert.False(observed.Observe(CanonicalJson.Hash("object 0")));
        Assert.Equal(ObservedObjects.ObservedMax, observed.Ids.Count);
    }
}
