using System.Text;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Model.Identity;
using Hhs.Protocols.Login;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>A model of the server's <c>UserRights</c>, for users with one device each. Use it on the server's event loop.</summary>
/// <remarks>It stores the same facts in the same order, so crashes and restores affect it like the real class.</remarks>
internal sealed class ServerRights(SimulatedServer server)
{
    /// <summary>Grants or revokes a key according to its user's access. Returns the response if the key is retired, and otherwise null.</summary>
    public LoginMessage.Retired? Apply(SimulatedDevice device, PublicKey writer, bool hasGrant)
    {
        bool mayWrite = device.Access == Access.Write;
        if (!mayWrite) Revoke(device, mayReplay: false);
        if (server.Ask(server.PermissionsId, new WriterMessages.IsEnrolled(writer.KeyId)) && !HasPermission(writer.KeyId))
            return new(ServerWorld.CollectionName, writer.KeyId) { MayReplay = Journal.TryGetSetting(PermitsOf(device) + writer.KeyId, out _) };
        if (mayWrite) Grant(device, writer, hasGrant);
        return null;
    }

    /// <summary>Revokes a device's key. <paramref name="mayReplay"/> is true if its user keeps the right to write.</summary>
    public void Revoke(SimulatedDevice device, bool mayReplay)
    {
        foreach (var writer in WritersOf(device)) Revoke(device, writer, mayReplay);
        Journal.PutSetting(RightOf(device), null);
        if (mayReplay) return;
        foreach (var (permit, _) in Journal.Settings(PermitsOf(device))) Journal.PutSetting(permit, null);
    }

    private IJournal Journal => server.Peer.Journal;

    private void Grant(SimulatedDevice device, PublicKey writer, bool hasGrant)
    {
        // After a restore, the former key stays valid until the devices have brought its writes back.
        var former = WritersOf(device).Where(key => key != writer.KeyId).ToList();
        foreach (var oldest in former.SkipLast(1)) Revoke(device, oldest, mayReplay: true);
        Journal.PutSetting(RightOf(device), Encoding.UTF8.GetBytes(string.Join(' ', former.TakeLast(1).Append(writer.KeyId))));
        if (hasGrant) return;   // The device brings a lost grant back.
        IObjectCommand[] grant = [new CapabilityMessages.AddIdentity(writer), new CapabilityMessages.Grant(writer.KeyId, WriterMessages.Permission)];
        if (!HasPermission(writer.KeyId)) server.Write(server.PermissionsId, grant);
        Advance(writer.KeyId, mayWrite: true);
    }

    private void Revoke(SimulatedDevice device, KeyId writer, bool mayReplay)
    {
        if (HasPermission(writer))
        {
            if (mayReplay) Journal.PutSetting(PermitsOf(device) + writer, new byte[1]);
            server.Write(server.PermissionsId, new CapabilityMessages.Revoke(writer, WriterMessages.Permission));
        }
        Advance(writer, mayWrite: false);
    }

    private void Advance(KeyId writer, bool mayWrite)
    {
        if (server.Ask(server.Id, new WriterMessages.MayWrite(writer)) != mayWrite) server.Write(server.Id, new CapabilityMessages.AdvanceReference());
    }

    private bool HasPermission(KeyId writer) => server.Ask(server.PermissionsId, new CapabilityMessages.HasCapability(writer, WriterMessages.Permission));

    private KeyId[] WritersOf(SimulatedDevice device) =>
        Journal.TryGetSetting(RightOf(device), out var stored) ? [.. Encoding.UTF8.GetString(stored.Span).Split(' ').Select(key => KeyId.Parse(key))] : [];

    private static string RightOf(SimulatedDevice device) => $"{Prefix}right/{device.Name}";

    private static string PermitsOf(SimulatedDevice device) => $"{Prefix}permit/{device.Name}/";

    /// <summary>The prefix of this model's settings.</summary>
    public const string Prefix = "model/";
}
