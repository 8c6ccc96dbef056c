namespace Hhs.Repository.Tests;

/// <summary>The script by which the tests of <c>Category=Release</c> take turns in CI, in a checkout that has nothing else.</summary>
public sealed class ShareTests : IDisposable
{
    private readonly ScriptCheckout _checkout = new("share");

    public void Dispose() => _checkout.Dispose();

    [Fact, OwnSamples]
    public void Each_test_belongs_to_exactly_one_CI_test_shard_regardless_of_the_other_tests()
    {
        string[] names = [.. Enumerable.Range(0, 500).Select(i => $"Hhs.Model.Tests.Tests{i % 7}.So_it_is_in_{i}_histories")];
        string[][] shares = [.. Enumerable.Range(0, 10).Select(share => _checkout.Run($"bash .ci/share {share}", names))];
        Assert.Equal(names.Order(), shares.SelectMany(share => share).Order());
        Assert.All(shares, share => Assert.InRange(share.Length, 25, 75));
        Assert.Equal(shares[3].Intersect(names[101..]), _checkout.Run("bash .ci/share 3", names[101..]));
    }

    [Fact, OwnSamples]
    public void Ten_consecutive_commits_run_all_ten_CI_test_shards()
    {
        const string Commit = "git -c user.name=Ann -c user.email=ann@git.example commit -q --no-gpg-sign --allow-empty -m more";
        string[] shares = _checkout.Run($"git init -q; for i in $(seq 11); do {Commit}; bash .ci/share; done");
        Assert.Equal("1 2 3 4 5 6 7 8 9 0 1", string.Join(' ', shares));
    }

    [Fact, OwnSamples]
    public void Without_Git_history_the_CI_test_shard_is_1_and_an_environment_variable_overrides_it() =>
        Assert.Equal(["1", "7", "refused"], _checkout.Run("bash .ci/share; HHS_SHARE=7 bash .ci/share; HHS_SHARE=10 bash .ci/share 2>/dev/null || echo refused"));
}
