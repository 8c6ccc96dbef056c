using System.Security.Claims;
using Hhs.Actors.Collections;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A misdeclared check stops the app's start, and the message says how to declare it.</summary>
public sealed class CheckDeclarationTests
{
    private readonly HhsBuilder _hhs = new ServiceCollection().AddHhs(_ => { });

    [Fact]
    public void A_check_returns_a_string()
    {
        var failure = Assert.Throws<ArgumentException>(() => _hhs.AddMaps<Card>("boards").Check((Change<Card> change) => Task.FromResult(true)));
        Assert.StartsWith("the check of 'boards' returns Task<Boolean>: it has to return string", failure.Message);
    }

    [Fact]
    public void A_check_takes_the_item_type_of_its_own_registration()
    {
        var todos = _hhs.AddMaps<Todo>("todos");
        _hhs.AddMaps<Card>("boards");
        var failure = Assert.Throws<ArgumentException>(() => todos.Check(Accept));
        Assert.StartsWith("the check of 'todos' takes Change<Card>: it has to take Change<Todo>", failure.Message);
    }

    [Fact]
    public void A_check_never_falls_back_to_an_earlier_registration()
    {
        var boards = _hhs.AddMaps<Card>("boards");
        HhsBuilder[] others = [_hhs, boards.AddTexts("notes"), boards.AddPrivateMap<Card>("secrets")];
        Assert.All(others, other => Assert.StartsWith("call Check on", Assert.Throws<InvalidOperationException>(() => other.Check(Accept)).Message));
    }

    [Fact]
    public void A_second_check_does_not_replace_the_first()
    {
        _hhs.AddMap<Card>("board").Check(Accept);
        Assert.Contains("has a check already", Assert.Throws<InvalidOperationException>(() => _hhs.AddMap<Card>("board").Check(Accept)).Message);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_host_does_not_start_if_a_check_takes_a_service_that_is_not_registered()
    {
        var builder = TestHost.Builder();
        builder.Services.AddHhs(_ => { }).AddMaps<Card>("boards").Check((ClaimsPrincipal user, HttpContext http) => "no");
        using var host = builder.Build();
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => host.StartAsync());
        Assert.StartsWith("the check of 'boards' takes 'HttpContext http', which is not a registered service", failure.Message);
    }

    private static string? Accept(Change<Card> change) => null;
}
