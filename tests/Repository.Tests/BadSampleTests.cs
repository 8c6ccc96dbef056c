using System.Reflection;
using Xunit.Sdk;

namespace Hhs.Repository.Tests;

/// <summary>Every rule of this project can fail: it refuses a bad sample, and it notices when there is nothing to look at.</summary>
public sealed class BadSampleTests
{
    private static readonly Dictionary<string, MethodInfo> Rules = typeof(BadSampleTests).Assembly.GetExportedTypes()
        .Where(type => type != typeof(BadSampleTests))
        .SelectMany(type => type.GetMethods())
        .Where(test => test.IsDefined(typeof(FactAttribute)) && !test.IsDefined(typeof(OwnSamplesAttribute)))
        .ToDictionary(test => $"{test.DeclaringType!.Name}.{test.Name}");

    public static TheoryData<string> Names => [.. Rules.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void Each_repository_rule_fails_on_its_bad_samples(string rule)
    {
        foreach (var sample in SamplesOf(rule))
        {
            string before = Repository.Files.Contains(sample.File) ? Repository.Read(sample.File) : "";
            using var spoiled = Repository.Pretend(sample.File, sample.Spoil(before));
            var failure = Record.Exception(() => Run(rule, sample));
            Assert.True(failure is XunitException, $"'{sample.Text}' in {sample.File} is not refused by an assertion. {failure}");
        }
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void Each_repository_rule_fails_on_an_empty_repository(string rule)
    {
        var sample = SamplesOf(rule)[0];
        using var empty = Repository.PretendEmpty();
        Assert.NotNull(Record.Exception(() => Run(rule, sample)));
    }

    private static RefusesAttribute[] SamplesOf(string rule)
    {
        RefusesAttribute[] samples = [.. Rules[rule].GetCustomAttributes<RefusesAttribute>()];
        Assert.True(samples.Length > 0, "give the rule a bad sample: [Refuses(FILE, TEXT)]");
        return samples;
    }

    private static void Run(string rule, RefusesAttribute sample)
    {
        object? tests = Activator.CreateInstance(Rules[rule].DeclaringType!);
        Rules[rule].Invoke(tests, BindingFlags.DoNotWrapExceptions, null, sample.For is null ? [] : [sample.For], null);
    }
}
