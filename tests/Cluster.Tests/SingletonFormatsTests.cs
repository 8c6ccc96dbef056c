using FsCheck;
using FsCheck.Fluent;
using Hhs.Actors;

namespace Hhs.Cluster.Tests;

/// <summary>What is said to what runs once, and back, comes back as it was, and nothing else is read.</summary>
public sealed class SingletonFormatsTests
{
    private static readonly ISingletonMessage[] All = MessageSamples.OfSingletons;

    public static TheoryData<string> Names => [.. typeof(ISingletonMessage).Assembly.GetTypes().Where(t => !t.IsInterface && t.IsAssignableTo(typeof(ISingletonMessage))).Select(t => t.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public void Every_message_of_the_cluster_singletons_survives_a_serialization_round_trip(string name)
    {
        var messages = All.Where(m => m.GetType().Name == name).ToList();
        Assert.NotEmpty(messages);
        foreach (var message in messages)
        {
            object read = SingletonFormats.All.Read(SingletonFormats.All.Write(message), SingletonFormats.All.Manifest(message));
            Assert.Equivalent(message, read, strict: true);
            Assert.Equal(SingletonFormats.All.Write(message), SingletonFormats.All.Write(read));
        }
    }

    [Fact]
    public void Deserializing_a_cluster_singleton_message_throws_only_InvalidDataException_for_an_unknown_manifest_or_corrupt_bytes()
    {
        Assert.Throws<InvalidDataException>(() => SingletonFormats.All.Read([], "hello-2"));
        Check.QuickThrowOnFailure(Prop.ForAll(ArbMap.Default.ArbFor<(byte At, byte Value, byte Cut, byte Which)>(), mutation =>
        {
            var message = All[mutation.Which % All.Length];
            byte[] bytes = SingletonFormats.All.Write(message);
            bytes = bytes[..Math.Max(0, bytes.Length - (mutation.Cut > 20 ? mutation.Cut - 20 : 0))];
            if (bytes.Length > 0) bytes[mutation.At % bytes.Length] = mutation.Value;
            try
            {
                return SingletonFormats.All.Read(bytes, SingletonFormats.All.Manifest(message)).GetType() == message.GetType();
            }
            catch (InvalidDataException)
            {
                return true;
            }
        }));
    }
}
