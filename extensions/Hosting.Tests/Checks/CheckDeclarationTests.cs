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
    public void A_server_check_that_does_not_return_a_string_is_refused_at_registration()
    {
        var failure = Assert.Throws<ArgumentException>(() => _hhs.AddMaps<Card>("boards").Check((Change<Card> change) => Task.FromResult(true)));
        Assert.StartsWith("the check of 'boards' returns Task<Boolean>: it has to return string", failure.Message);
    }

    [Fact]
    public void A_server_check_that_takes_the_item_type_of_another_collection_is_refused_at_registration()
    {
        var todos = _hhs.AddMaps<Todo>("todos");
        _hhs.AddMaps<Card>("boards");
        var failure = Assert.Throws<ArgumentException>(() => todos.Check(Accept));
        Assert.StartsWith("the check of 'todos' takes Change<Card>: it has to take Change<Todo>", failure.Message);
    }

    [Fact]
    public void Calling_Check_after_a_registration_that_cannot_have_a_server_check_throws()
    {
        var boards = _hhs.AddMaps<Card>("boards");
        HhsBuilder[] others = [_hhs, boards.AddTexts("notes"), boards.AddPrivateMap<Card>("secrets")];
        Assert.All(others, other => Assert.StartsWith("call Check on", Assert.Throws<InvalidOperationException>(() => other.Check(Accept)).Message));
    }

    [Fact]
    public void Adding_a_second_check_to_a_collection_throws()
    {
        _hhs.AddMap<Card>("board").Check(Accept);
        Assert.Contains("has a check already", Assert.Throws<InvalidOperationException>(() => _hhs.AddMap<Card>("board").Check(Accept)).Message);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_host_does_not_start_if_a_server_check_takes_a_service_that_is_not_registered()
    {
        var builder = TestHost.Builder();
        builder.Services.AddHhs(_ => { }).AddMaps<Card>("boards").Check((ClaimsPrincipal user, HttpContext http) => "no");
        using var host = builder.Build();
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => host.StartAsync());
        Assert.StartsWith("the check of 'boards' takes 'HttpContext http', which is not a registered service", failure.Message);
    }

    private static string? Accept(Change<Card> change) => null;
}
