using Akka.Actor;

namespace Hhs.Cluster;

/// <summary>Passes the node's identity to the <see cref="TlsTransport"/>, which Akka starts before the node.</summary>
internal sealed class SharedIdentity : IExtension
{
    private readonly TaskCompletionSource<SecretKey> _key = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public static SharedIdentity Of(ActorSystem system) => system.WithExtension<SharedIdentity, Provider>();

    /// <summary>Completes when the first node of the actor system starts.</summary>
    public Task<SecretKey> Key => _key.Task;

    public void Set(SecretKey key) => _key.TrySetResult(key);

    private sealed class Provider : ExtensionIdProvider<SharedIdentity>
    {
        public override SharedIdentity CreateExtension(ExtendedActorSystem system) => new();
    }
}

/// <summary>The event that this node has dialled a node with another identity.</summary>
internal sealed record OtherIdentity(Address Node) : INoSerializationVerificationNeeded
{
    public const string Reason = "it has another identity (hhs.identity-file), or its own certificate (hhs.cluster.tls)";
}
