using System.Runtime.CompilerServices;
using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Replicas;
using static Hhs.Groups.Tests.Items.Shop;

namespace Hhs.Groups.Tests.Viewing;

/// <summary>A view after its group has forgotten.</summary>
public sealed class ViewErasureTests
{
    private static readonly GroupMapMessages.Changes StockChanges = new(Stock, new MapMessages.Changes());
    private readonly FakeGroup _group = new();

    [Fact]
    public void An_erased_item_leaves_the_memory_and_a_reader_still_resumes_from_a_version_that_had_it()
    {
        var (secret, seen) = ShowAndRemoveSecret();

        _group.Verdicts.Clear();
        _group.View.Forget();
        _group.Requests.NotifySubscribers();
        GC.Collect();

        Assert.False(secret.IsAlive);
        var change = _group.Ask<ObjectMessages.Changed>(new ObjectMessages.Since(StockChanges, seen)).Change;
        Assert.Equal("""ink{"n":2} -pen""", FakeGroup.Describe((StoredItem[])change!));
    }

    [Fact]
    public void A_query_at_an_earlier_version_does_not_show_an_erased_item()
    {
        var (_, seen) = ShowAndRemoveSecret();

        _group.View.Forget();

        var query = new ObjectProtocol.Ask(new GroupMapMessages.Read(Stock, new MapMessages.Get()), seen);
        Assert.IsType<ObjectProtocol.Refused>(Assert.Single(_group.Send(query)));
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private (WeakReference Secret, Position Seen) ShowAndRemoveSecret()
    {
        var secret = new Literal.Array("Eve lives at 12 Elm Street");
        var signals = _group.Subscribe(new GroupMapMessages.Changes(Stock, new QueryMessages.Concerns(new([], []))));
        _group.Seal(Put("cap", 1));
        _group.Seal(Put("ink", 1));
        _group.Write(Transact(Stock, GroupPayloads.Put("pen", Literal.Map.Of(("n", 1), ("tags", secret)))));
        _group.SealPending();
        _group.Requests.NotifySubscribers();
        Assert.Single(signals);
        _group.Ask<FoundItems>(new GroupMapMessages.Read(Stock, new QueryMessages.Find(new([], [new(new(["n"]))]))));
        var seen = _group.Ask<ObjectMessages.Changed>(new ObjectMessages.Since(StockChanges, Position.Empty)).At;
        _group.Write(Delete("pen"));
        _group.Write(Put("ink", 2));
        _group.SealPending();
        return (new(secret), seen);
    }
}
