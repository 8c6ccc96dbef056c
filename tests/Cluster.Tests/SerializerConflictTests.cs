using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Serialization;

namespace Hhs.Cluster.Tests;

/// <summary>The serializers of Hhs's cluster nodes and those of the app do not replace each other.</summary>
public sealed class SerializerConflictTests
{
    private static readonly string Colliding = typeof(CollidingSerializer).AssemblyQualifiedName!, Other = typeof(OtherSerializer).AssemblyQualifiedName!;

    [Fact]
    public Task An_apps_default_serializer_is_no_conflict() =>
        CheckAsync($$"""akka.actor { serializers.own = "{{Other}}", serialization-bindings { "System.Object" = own } }""");

    [Fact]
    public Task An_id_of_Hhs_is_refused_even_if_no_type_is_bound_to_it() =>
        AssertRefusedAsync("akka.actor.serializers.own", "the id 4842", $"akka.actor.serializers.own = \"{Colliding}\"");

    [Fact]
    public Task An_id_of_Hhs_is_refused_in_a_serializer_that_code_has_added() => AssertRefusedAsync(
        "akka.actor.serializers.own", "the id 4842", "",
        SerializationSetup.Create(system => [SerializerDetails.Create("own", new CollidingSerializer(system), [])]));

    [Fact]
    public Task A_name_of_Hhs_is_refused() =>
        AssertRefusedAsync("akka.actor.serializers.hhs-relay", nameof(OtherSerializer), $"akka.actor.serializers.hhs-relay = \"{Other}\"");

    [Fact]
    public Task Another_binding_of_a_message_between_nodes_is_refused() => AssertRefusedAsync(
        "akka.actor.serialization-bindings", "SyncProgress",
        """akka.actor.serialization-bindings { "Hhs.Protocols.Sync.SyncProgress, Hhs.Protocols" = json }""");

    private static async Task AssertRefusedAsync(string setting, string cause, string config, SerializationSetup? setup = null)
    {
        var refusal = await Assert.ThrowsAsync<ConfigurationException>(() => CheckAsync(config, setup));
        Assert.StartsWith($"{setting}:", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
    }

    private static async Task CheckAsync(string config, SerializationSetup? serializers = null)
    {
        var own = ConfigurationFactory.FromResource("Hhs.Cluster.cluster.conf", typeof(ClusterNode).Assembly);
        var all = ConfigurationFactory.ParseString(config)
            .WithFallback("akka { loglevel = OFF, stdout-loglevel = OFF, log-serializer-override-on-start = off, actor.provider = local }").WithFallback(own);
        var setup = ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(all));
        var system = (ExtendedActorSystem)ActorSystem.Create("app", serializers is null ? setup : setup.And(serializers));
        try
        {
            SerializerCheck.ThrowIfConflict(system, own);
        }
        finally
        {
            await system.Terminate();
        }
    }

    private class OtherSerializer(ExtendedActorSystem system) : NewtonSoftJsonSerializer(system)
    {
        public override int Identifier => 701;
    }

    private sealed class CollidingSerializer(ExtendedActorSystem system) : OtherSerializer(system)
    {
        public override int Identifier => 4842;
    }
}
