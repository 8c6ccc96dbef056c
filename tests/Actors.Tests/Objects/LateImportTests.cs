using Akka.Actor;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Model.Identity;
using Hhs.Model.Types;
using Hhs.Model.Types.Counter;
using Hhs.Protocols.Sync;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Objects;

public sealed class LateImportTests : IAsyncDisposable
{
    private readonly ActorSystem _system = ActorSystem.Create("objects", LogProbe.Config.WithFallback(HhsSettings.Reference));

    public async ValueTask DisposeAsync() => await _system.Terminate();

    [Fact(Timeout = Hang.Test)]
    public async Task Imported_entries_are_stored_even_if_fetching_the_same_object_from_peers_gives_up_at_that_moment()
    {
        var journal = new MemoryJournal();
        var services = new ObjectServices(journal, _system.ActorOf(JournalActor.Props(journal, new())), _system.DeadLetters,
            SecretKey.Generate(SystemRandom.Instance), TypeRegistry.BuiltIn, SystemRandom.Instance, SyncSettings.Default, new());
        for (int i = 0; i < 10; i++)   // the second message has to be in the mailbox before the first is done, as it nearly always is
        {
            var create = TypeRegistry.BuiltIn.CreateEntry(CounterPayloads.Create($"counter {i}", 0), null);
            var sought = _system.ActorOf(ObjectActor.Props(create.Hash, services));
            var answer = sought.Ask(new ObjectProtocol.Take([create]), Hang.Wait, TestContext.Current.CancellationToken);
            sought.Tell(ObjectActor.EndUnknown.Instance);
            Assert.Equal(new ObjectProtocol.Applied(create.Hash), await answer);
        }
    }
}
