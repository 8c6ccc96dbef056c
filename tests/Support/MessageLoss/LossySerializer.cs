using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;
using Hhs.Cluster;

namespace Hhs.Tests;

/// <summary>Loses messages between real nodes. Akka drops a message that it cannot serialize, and keeps the connection.</summary>
internal abstract class LossySerializer(ExtendedActorSystem node, SerializerWithStringManifest real) : SerializerWithStringManifest(node)
{
    public override int Identifier => real.Identifier;

    public static string ConfigOf(MessageLoss loss) => loss.Setting +
        $$"""
        akka.actor.serializers {
          hhs-facade = "{{typeof(Facade).AssemblyQualifiedName}}"
          hhs-relay = "{{typeof(Relay).AssemblyQualifiedName}}"
          hhs-singleton = "{{typeof(Singleton).AssemblyQualifiedName}}"
        }
        # A move would start the object's sync again, and so hide a loss.
        hhs.cluster.sharding.rebalance-interval = 1h

        """;

    public override string Manifest(object o) => real.Manifest(o);

    public override byte[] ToBinary(object obj) =>
        MessageLoss.Of(system.Settings.Config).Takes(obj) ? throw new SerializationException("the test loses this message") : real.ToBinary(obj);

    public override object FromBinary(byte[] bytes, string manifest) => real.FromBinary(bytes, manifest);

    internal sealed class Facade(ExtendedActorSystem node) : LossySerializer(node, new FacadeSerializer(node));

    internal sealed class Relay(ExtendedActorSystem node) : LossySerializer(node, new RelaySerializer(node));

    internal sealed class Singleton(ExtendedActorSystem node) : LossySerializer(node, new SingletonSerializer(node));
}
