using System.Reflection;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Model.Json;

namespace Hhs.Actors.Tests.Node;

/// <summary>Mistakes of a caller end at the call, and change nothing.</summary>
public sealed class PublicCallTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Every_public_method_refuses_null_arguments_and_null_array_elements()
    {
        await using var node = await HhsNode.StartAsync(new());
        var calls = await PublicCalls.OfAsync(node);
        string[] before = await HeldAsync(node);
        var (nullability, wrong, tried) = (new NullabilityInfoContext(), new List<string>(), 0);
        foreach (var call in calls.All)
        {
            foreach (var parameter in call.Method.GetParameters().Where(parameter => !parameter.ParameterType.IsValueType))
            {
                if (nullability.Create(parameter).WriteState == NullabilityState.NotNull) await TryAsync(call, parameter, null);
                if (PublicCalls.ItemTypeOf(parameter.ParameterType) is { IsValueType: false } item)
                    await TryAsync(call, parameter, Array.CreateInstance(item, 1));
            }
        }
        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
        Assert.True(tried > 200, $"only {tried} were found");
        Assert.Equal(before, await HeldAsync(node));

        async Task TryAsync(PublicCalls.Call call, ParameterInfo parameter, object? argument)
        {
            tried++;
            var failure = await call.With(parameter.Position, argument).FailureAsync();
            if (failure is not ArgumentNullException) wrong.Add($"{call}, {parameter.Name} = {argument}: {failure?.GetType().Name}");
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task No_call_writes_with_a_token_that_was_cancelled_before()
    {
        await using var node = await HhsNode.StartAsync(new());
        var calls = await PublicCalls.OfAsync(node);
        string[] before = await HeldAsync(node);
        var (wrong, tried) = (new List<string>(), 0);
        // These only wait for an object, which is here.
        static bool OnlyWaits(PublicCalls.Call call) => call is { Method.Name: "WhenHereAsync" or "RecordAsync" or "LogAsync", Arguments.Length: 1 };
        foreach (var call in calls.All.Where(call => call.Arguments is [.., CancellationToken] && !OnlyWaits(call)))
        {
            tried++;
            var failure = await call.With(call.Arguments.Length - 1, new CancellationToken(canceled: true)).FailureAsync();
            if (failure is not OperationCanceledException) wrong.Add($"{call}: {failure?.GetType().Name} {failure?.Message}");
        }
        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
        Assert.True(tried > 150, $"only {tried} were found");
        Assert.Equal(before, await HeldAsync(node));
    }

    [Fact]
    public void A_null_string_is_refused_as_a_literal_and_as_a_field_name()
    {
        string missing = null!;
        Assert.Throws<ArgumentNullException>(() => (Literal)missing);
        Assert.Throws<ArgumentNullException>(() => new Literal.Array("one", null!));
        Assert.Throws<ArgumentNullException>(() => Literal.Map.Of((missing, 1)));
        Assert.Equal("title", Assert.Throws<ArgumentNullException>(() => Literal.Map.Empty.With("title", null!)).ParamName);
        Assert.Throws<ArgumentNullException>(() => (FieldName)missing);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_missing_listener_an_empty_transaction_and_an_empty_member_name_fail_with_clear_messages()
    {
        await using var node = await HhsNode.StartAsync(new());
        Assert.Contains("does not listen", Assert.Throws<InvalidOperationException>(() => node.Address()).Message, StringComparison.Ordinal);
        var space = await node.Objects.CreateAsync<SpaceHandle>();
        var refused = await Assert.ThrowsAsync<HhsException>(() => space.TransactAsync(_ => { }));
        Assert.Equal("the transaction does nothing: give it at least one operation", refused.Why.Detail);
        refused = await Assert.ThrowsAsync<HhsException>(() => space.AddCounterAsync(""));
        Assert.StartsWith("the name of a member has 1 to", refused.Why.Detail, StringComparison.Ordinal);
    }

    private static async Task<string[]> HeldAsync(HhsNode node)
    {
        var held = node.Journal.Settings("").Select(setting => setting.Key).ToList();
        foreach (var (id, _) in await node.Objects.ListAsync()) held.Add($"{id}: {(await (await node.OpenAsync(id)).StatusAsync()).Entries}");
        return [.. held.Order(StringComparer.Ordinal)];
    }
}
