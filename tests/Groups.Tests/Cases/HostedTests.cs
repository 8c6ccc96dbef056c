using System.Reflection;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Replicas;

namespace Hhs.Groups.Tests;

/// <summary>The handlers of a hosted group, at a bound and with a full disk.</summary>
public sealed class HostedTests
{
    private readonly TestNetwork _network = TestNetwork.Started();
    private readonly List<ObjectEffect> _effects = [];

    [Fact]
    public void A_person_who_had_the_most_devices_returns_with_a_new_one_instead_of_her_oldest()
    {
        var (ann, bob) = (_network.Ann, new TestPerson("bob"));
        ReaderCard[] cards = [bob.PhraseCard, .. Enumerable.Range(0, GroupLimits.DevicesMax).Select(device => bob.CardOf($"bob{device}"))];
        TestNetwork.RequireDone(ann.Do(actions => actions.Give(bob.Id, Right.Write, cards)));
        TestNetwork.RequireDone(ann.Do(actions => actions.Take(bob.Id, Right.None)));

        var card = Card.Create(bob.Phrase, TestPerson.SecretOf("bob's new device"));
        new MemberCommands(ContextOf(ann, null!)).TryHandle(new ObjectProtocol.Apply(new MemberMessages.LetIn(card, Right.Write)), caller: this);
        ann.Advance();
        _network.Settle();

        Assert.IsType<ObjectProtocol.Applied>(((ObjectEffect.Answer)Assert.Single(_effects)).Message);
        Assert.True(ann.Roster.FindReader(card.Device.KeyId)!.IsIn);
        Assert.Equal([cards[1]], cards.Where(each => !ann.Roster.FindReader(each.ReaderId)!.IsIn));
    }

    [Fact]
    public void A_full_disk_only_delays_the_request_to_bring_a_persons_cards_again()
    {
        var (ann, settings, isFull) = (_network.Ann, new MemoryJournal(), true);
        string marker = StoreKeys.AppliedDevices + ann.Replica.Id;
        settings.PutSetting(marker, new byte[1]);
        var journal = Stub.Of<IJournal>((method, arguments) => isFull && method.Name == nameof(IJournal.PutSetting)
            ? throw new JournalException(JournalFault.Full, "the disk is full")
            : method.Invoke(settings, arguments));
        var upkeep = new OwnDeviceUpkeep(ContextOf(ann, journal));
        TestNetwork.RequireDone(ann.TakeOver(_network.Relay));

        upkeep.Run();
        Assert.True(settings.TryGetSetting(marker, out _));

        isFull = false;
        upkeep.Run();
        Assert.False(settings.TryGetSetting(marker, out _));
    }

    private GroupContext ContextOf(TestNode node, IJournal journal)
    {
        var setup = new ObjectMachineSetup(null!, node.Secret.Signing, _network, () => _network.Elapsed);
        var host = Stub.Of<IGroupHost>((method, _) => Array.Find<object>([journal, setup], method.ReturnType.IsInstanceOfType));
        return new(node.Replica, null!, host, _effects.Add);
    }

    /// <summary>Implements an interface by one function.</summary>
    public class Stub : DispatchProxy
    {
        private Func<MethodInfo, object?[]?, object?> _call = null!;

        public static T Of<T>(Func<MethodInfo, object?[]?, object?> call)
        {
            var proxy = Create<T, Stub>();
            ((Stub)(object)proxy!)._call = call;
            return proxy;
        }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => _call(targetMethod!, args);
    }
}
