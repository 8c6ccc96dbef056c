namespace Hhs.Model.Tests.Types.Space;

/// <summary>The engine says what the page says: at every few entries, in any order of delivery, at the frontier and at random versions.</summary>
public sealed class SpaceEngineTests
{
    [Theory]
    [Trait("Category", "Long")]
    [InlineData(0)]
    [InlineData(1)]
    public void Transaction_outcomes_match_the_reference_implementation_in_random_histories(int batch) => Compare(batch);

    [Theory]
    [Trait("Category", "Long")]
    [Trait("Category", "Release")]
    [MemberData(nameof(More))]
    public void Transaction_outcomes_match_the_reference_implementation_in_hundreds_of_histories(int batch) => Compare(batch);

    [Theory]
    [Trait("Category", "Long"), Trait("Category", "Release"), Trait("Category", "Soak")]
    [MemberData(nameof(Most))]
    public void Transaction_outcomes_match_the_reference_implementation_in_thousands_of_histories(int batch) => Compare(batch);

    public static TheoryData<int> More => [.. Enumerable.Range(2, 2)];

    public static TheoryData<int> Most => [.. Enumerable.Range(4, 16)];

    private static void Compare(int batch)
    {
        int first = batch * HistoriesEach, admitted = 0, refused = 0;
        for (int number = first; number < first + HistoriesEach; number++)
        {
            var (taken, left) = SpaceCampaign.Compare(number);
            (admitted, refused) = (admitted + taken, refused + left);
        }
        TestContext.Current.SendDiagnosticMessage($"seeds {first} to {first + HistoriesEach - 1}: {HistoriesEach} histories, {admitted} entries admitted and {refused} refused");
        Assert.True(admitted > HistoriesEach * 15 && refused > HistoriesEach / 2, $"{admitted} admitted and {refused} refused are too few");
    }

    private const int HistoriesEach = 100;
}
