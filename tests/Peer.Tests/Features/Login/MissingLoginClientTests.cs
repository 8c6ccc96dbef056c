using Hhs.Login;
using Hhs.Loop;
using Hhs.Peer.Sessions;
using Hhs.Replicas;

namespace Hhs.Peer.Tests;

/// <summary>The login client chooses the key of each write, so a store with a login must not run without it.</summary>
public sealed class MissingLoginClientTests
{
    private static readonly Connect Offline = _ => throw new IOException("no network");

    private readonly MemoryJournal _store = new();

    public MissingLoginClientTests() => _store.PutSetting(StoreKeys.Login + "anything", new byte[1]);

    [Fact]
    public void A_peer_without_a_factory_refuses_a_store_with_a_login() =>
        Assert.Equal("createLogin", Assert.Throws<ArgumentException>(() => new LoopPeer(_store, Offline)).ParamName);

    [Fact(Timeout = Hang.Test)]
    public async Task A_peer_with_a_factory_has_its_client_before_the_first_call()
    {
        await using var peer = new LoopPeer(_store, Offline, createLogin: PeerLogin.Create);
        Assert.NotNull(peer.LoginClient);
    }
}
