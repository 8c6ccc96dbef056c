using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A callback's parameter with a default value is an optional service, as in a minimal API.</summary>
public sealed class OptionalServiceTests
{
    [Theory]
    [InlineData(true, "sent"), InlineData(false, "no mailer")]
    public async Task A_parameter_with_a_default_value_gets_the_service_if_it_is_registered(bool isRegistered, string expected)
    {
        var services = new ServiceCollection();
        if (isRegistered) services.AddSingleton(new Mailer("sent"));
        await using var provider = services.BuildServiceProvider();
        var callback = new AppCallback<string>((Mailer? mailer = null) => mailer?.Result ?? "no mailer");

        Assert.Null(callback.FindUnboundParameter(provider));
        Assert.Equal(expected, await callback.InvokeAsync(provider, [], CancellationToken.None));
    }

    private sealed record Mailer(string Result);
}
