using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Erasing;

/// <summary>The landmarks in the record of a generation.</summary>
public sealed class GenerationRecordTests
{
    private readonly MemoryJournal _journal = new();

    public GenerationRecordTests() => new FormerGenerations(_journal).PutLandmarks(Name, 0, Landmarks);

    [Fact]
    public void A_record_has_landmarks_only_if_the_server_may_lack_writes_and_only_behind_the_released_bytes()
    {
        byte[] plain = RecordOf(mayLackWrites: false), extended = RecordOf(mayLackWrites: true);

        Assert.Empty(Assert.Single(GenerationHistory.Read(plain).Forgotten).Landmarks);
        Assert.Equal(Landmarks, Assert.Single(GenerationHistory.Read(extended).Forgotten).Landmarks);
        Assert.Equal(plain, extended[..plain.Length]);
    }

    [Fact]
    public void A_record_has_no_landmarks_of_a_settled_generation()
    {
        new FormerGenerations(_journal).SetSettled(GenerationStore.HashOf(Name), 5);

        Assert.Equal(RecordOf(mayLackWrites: false), RecordOf(mayLackWrites: true));
    }

    private byte[] RecordOf(bool mayLackWrites) =>
        ReturningGenerations.RecordOf(_journal, Name, new() { Number = 5 }, DateTimeOffset.UnixEpoch, mayLackWrites).ToBytes();

    private const string Name = "boards/a";
    private static readonly Position Landmarks = Position.Of(ContentHash.Of("head"u8));
}
